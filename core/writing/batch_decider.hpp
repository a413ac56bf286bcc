// Takes closed batches through the log, until each is committed, abandoned or given back.
//
// A batch builds on those before it, so it is proposed only after the log has accepted them. By log
// matching (Raft §5.3), it then cannot be committed without them. If one is lost, so are all after
// it, and the draft is dropped.
//
// Threads: the writer thread.
#pragma once

#include <string>

#include "core/services/cluster_state.hpp"
#include "core/services/consensus.hpp"
#include "core/services/node_health.hpp"
#include "core/services/node_loop.hpp"
#include "core/services/node_runtime.hpp"
#include "core/services/shared_space.hpp"
#include "core/services/write_router.hpp"
#include "core/storage/engine_draft.hpp"
#include "core/writing/batch_holder.hpp"
#include "core/writing/prepare_round.hpp"
#include "core/writing/replica_progress.hpp"
#include "core/writing/write_batch.hpp"
#include "core/writing/write_responder.hpp"
#include "core/writing/write_scheduler.hpp"

namespace quorate {

class BatchDecider {
 public:
  static constexpr std::size_t kMostInFlight = 4;

  BatchDecider(const NodeRuntime& node, const ClusterState& cluster, NodeHealth& health,
               Consensus& consensus, NodeLoop& loop, WriteRouter& router, SpaceForWrites& space,
               EngineDraft& draft, ReplicaProgress& progress, BatchHolder& held,
               UndecidedBatches& batches, WriteScheduler& scheduler, WriteResponder& responder,
               std::size_t part_bytes)
      : node_(node),
        cluster_(cluster),
        health_(health),
        consensus_(consensus),
        loop_(loop),
        router_(router),
        space_(space),
        draft_(draft),
        progress_(progress),
        held_(held),
        batches_(batches),
        scheduler_(scheduler),
        responder_(responder),
        part_bytes_(part_bytes),
        round_(node, cluster, progress) {}

  // Whether another batch may follow those in flight now.
  bool has_room() const;
  // Starts to commit the batch that was open in the draft, or an entry of another kind that has its
  // payload. May take the node down.
  void decide(WriteBatch batch);

  // --- for the component that applies committed entries ---
  // In dual_write, the other data nodes commit before the leader. Returns true while it should
  // still wait for them, which is limited by Timing::commit_wait.
  bool waits_for_followers(const Entry& entry);
  bool is_deciding() const { return !batches_.in_flight.empty(); }
  bool has_in_flight(BatchId id) const;
  // The entry is committed, and this node will apply it next. Reads on this node wait for it, so
  // the clients need not.
  void answer_before_applying(const Entry& entry);
  // The entry has been applied. If it was proposed here, its batch continues or completes. If it
  // took the place of what was proposed here, all in flight were definitely not applied and are
  // returned.
  void settle(const Entry& entry);
  // The log is applied up to here. Returns all in flight, if it has no place left for them.
  void pass(Position applied);
  // The entry is committed, although this node cannot apply it. Answers its batch, if it is in
  // flight here.
  void complete_unapplied(const Entry& entry);

  // --- from other nodes ---
  void handle(const NodeId& from, PrepareReply& reply);
  // Repeats the prepare request to a node that has come up and may have missed it.
  void on_report(const NodeId& from) const { round_.remind(from); }
  // Proposes or abandons a batch that the other nodes are asked to hold, once that is clear.
  void check_prepares();

  // --- deadlines and the end of leadership ---
  void expire(std::int64_t now_us);
  // Returns what was definitely not applied, to be retried on the new leader. What the new leader
  // may still commit stays in flight until the log shows the outcome.
  void on_leadership_lost();
  // Fails what is in flight, with an unknown outcome if it may still be committed.
  void fail_deciding(const std::string& why);

 private:
  // These act on the last batch in flight.
  void send_part();
  void prepare_everywhere(BatchRecord record);
  void propose();
  void fail_changes(const Error& error);
  void refuse_for_space();
  void abandon(const Error& error);
  std::vector<Submission> withdraw();

  void on_proposal(std::uint64_t proposal, const ProposalAnswer& answer);
  WriteBatch* batch_of(const Entry& entry);
  void complete_first();
  WriteBatch remove_last();
  void give_back_from(std::size_t first);
  void advance_soon() const;

  const NodeRuntime& node_;
  const ClusterState& cluster_;
  NodeHealth& health_;
  Consensus& consensus_;
  NodeLoop& loop_;
  WriteRouter& router_;
  SpaceForWrites& space_;
  EngineDraft& draft_;
  ReplicaProgress& progress_;
  BatchHolder& held_;
  UndecidedBatches& batches_;
  WriteScheduler& scheduler_;
  WriteResponder& responder_;
  const std::size_t part_bytes_;
  PrepareRound round_;
  std::uint64_t proposals_ = 0;
};

}  // namespace quorate
