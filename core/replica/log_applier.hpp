// Applies committed entries in log order. As a follower in dual_write, also prepares batches before
// they are committed, and holds them open.
//
// Threads: the writer thread.
#pragma once

#include <optional>
#include <utility>

#include "core/replica/checkpoints.hpp"
#include "core/replica/copy_before_restore.hpp"
#include "core/replica/replica_restore.hpp"
#include "core/replica/replica_verifier.hpp"
#include "core/services/cluster_state.hpp"
#include "core/services/consensus.hpp"
#include "core/services/node_health.hpp"
#include "core/services/node_loop.hpp"
#include "core/services/node_runtime.hpp"
#include "core/services/replica_listener.hpp"
#include "core/services/shared_space.hpp"
#include "core/storage/engine_replica.hpp"
#include "core/writing/batch_decider.hpp"
#include "core/writing/batch_holder.hpp"
#include "core/writing/outcome_lookup.hpp"
#include "core/writing/replica_progress.hpp"

namespace quorate {

class LogApplier {
 public:
  LogApplier(const NodeRuntime& node, const ClusterState& cluster, NodeHealth& health,
             Consensus& consensus, NodeLoop& loop, ReplicaListener& listener,
             SpaceForEntries& space, EngineReplica& engine, ReplicaProgress& progress,
             BatchHolder& held, OutcomeLookup& outcomes, ReplicaVerifier& verifier,
             ReplicaRestore& restore, CopyBeforeRestore& copy_before_restore,
             Checkpoints& checkpoints, BatchDecider& decider)
      : node_(node),
        cluster_(cluster),
        health_(health),
        consensus_(consensus),
        loop_(loop),
        listener_(listener),
        space_(space),
        engine_(engine),
        progress_(progress),
        held_(held),
        outcomes_(outcomes),
        verifier_(verifier),
        restore_(restore),
        copy_before_restore_(copy_before_restore),
        checkpoints_(checkpoints),
        decider_(decider) {}

  // Applies as much of ReplicaProgress::to_apply as possible now. Returns false if the node has
  // gone down.
  bool apply_decided();

  // dual_write: the leader asks this node to hold a batch, or to release it.
  void handle(const NodeId& from, PrepareRequest& request);
  void handle(const ReleaseBatch& release);
  // Prepares a batch that arrived too early, once the entries it builds on are applied.
  void prepare_waiting();

  // The first entry of a batch whose end has not come yet, if there is one.
  std::optional<Index> unfinished_from() const {
    return parts_.empty() ? std::nullopt : std::optional(parts_.front().index);
  }
  bool is_idle() const {
    return progress_.to_apply.empty() && progress_.deferred.empty() && !held_ && parts_.empty() &&
           !waiting_prepare_;
  }

 private:
  // Returns true if the content is replaced, see ReplicaRestore::apply().
  Result<bool> apply(const Entry& entry);
  void install_replacement(const Entry& entry);
  Result<void> apply_kept(const Entry& entry);
  Result<void> apply_empty(const Entry& entry, const MetaChange& change);
  Result<void> apply_batch(const Entry& entry);
  bool defer(BatchRecord& record, Position position);
  // Returns false if they are due and stay unwritten. The node may then have gone down.
  bool write_deferred_if_due();
  void move_to(Position applied);
  void remember(BatchId id, std::vector<KnownTransaction> transactions, ConsistencyMode mode,
                Position position);
  bool waits_for_space(Index index, const Error& why);
  void note_part(const Entry& entry);
  void pass_others();
  void reread_parts(std::size_t next);
  Result<void> commit_held(const Entry& entry);
  void prepare_for(const NodeId& leader, PrepareRequest request);

  const NodeRuntime& node_;
  const ClusterState& cluster_;
  NodeHealth& health_;
  Consensus& consensus_;
  NodeLoop& loop_;
  ReplicaListener& listener_;
  SpaceForEntries& space_;
  EngineReplica& engine_;
  ReplicaProgress& progress_;
  BatchHolder& held_;
  OutcomeLookup& outcomes_;
  ReplicaVerifier& verifier_;
  ReplicaRestore& restore_;
  CopyBeforeRestore& copy_before_restore_;
  Checkpoints& checkpoints_;
  BatchDecider& decider_;
  // A request that waits until its base is applied, and its sender.
  std::optional<std::pair<NodeId, PrepareRequest>> waiting_prepare_;
  // The parts of a batch are being read back from the log. No other entry is applied meanwhile.
  bool rereads_parts_ = false;
  // The entries of the unfinished batch that are applied, whether or not they are still held.
  std::vector<Position> parts_;
  // apply_batch() has failed because they are not.
  bool lacks_parts_ = false;
  // When the latest attempt to apply an entry began, including parts that it had to read back.
  std::int64_t tried_us_ = 0;
  std::int64_t retry_us_ = 0;
};

}  // namespace quorate
