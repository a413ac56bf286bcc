// Applies committed entries in log order. As a follower in dual_write, also prepares batches before
// they are committed, and holds them open.
//
// Threads: the writer thread.
#pragma once

#include <optional>
#include <utility>

#include "core/node/batch_decider.hpp"
#include "core/node/checkpoints.hpp"
#include "core/node/content_restore.hpp"

namespace quorate {

class LogApplier {
 public:
  LogApplier(NodeContext& node, OutcomeLookup& outcomes, ContentVerifier& verifier,
             ContentRestore& restore, SpaceKeeper& space, Checkpoints& checkpoints,
             BatchDecider& decider)
      : node_(node),
        outcomes_(outcomes),
        verifier_(verifier),
        restore_(restore),
        space_(space),
        checkpoints_(checkpoints),
        decider_(decider) {}

  // Applies as much of NodeContext::to_apply as possible now. Returns false if the node has gone
  // down.
  bool apply_decided();

  // dual_write: the leader asks this node to hold a batch, or to release it.
  void handle(const NodeId& from, PrepareRequest& request);
  void handle(const ReleaseBatch& release);
  // Prepares a batch that arrived too early, once the entries it builds on are applied.
  void prepare_waiting();

 private:
  // Returns true if the content is replaced, see ContentRestore::apply().
  Result<bool> apply(const Entry& entry);
  void install_replacement(const Entry& entry);
  Result<void> apply_kept(const Entry& entry);
  Result<void> apply_empty(const Entry& entry, const MetaChange& change);
  Result<void> apply_batch(const Entry& entry);
  Result<void> apply_membership(const Entry& entry, const MetaChange& change);
  bool waits_for_space(const Entry& entry, const Error& why);
  void reread_parts(Index next, Index last);
  Result<void> commit_held(const Entry& entry);
  void prepare_for(const NodeId& leader, PrepareRequest request);

  NodeContext& node_;
  OutcomeLookup& outcomes_;
  ContentVerifier& verifier_;
  ContentRestore& restore_;
  SpaceKeeper& space_;
  Checkpoints& checkpoints_;
  BatchDecider& decider_;
  // A request that waits until its base is applied, and its sender.
  std::optional<std::pair<NodeId, PrepareRequest>> waiting_prepare_;
  // The parts of a batch are being read back from the log. No other entry is applied meanwhile.
  bool rereads_parts_ = false;
  // The first part that is missing, after apply_batch() has failed for that reason.
  std::optional<Index> missing_from_;
  // When the latest attempt to apply an entry began, including parts that it had to read back.
  std::int64_t tried_us_ = 0;
  std::int64_t retry_us_ = 0;
};

}  // namespace quorate
