// Finds wrong copies and has them replaced from a snapshot. At each comparison, every node checks
// its pages and its log against their checksums, and quarantines itself if pages do not match.
// Where copies differ all the same, as those of earlier releases can, the majority wins over the
// leader. If no majority agrees, every node keeps its copy, and the database is disputed. The
// leader starts a comparison periodically, and soon after a node has doubts.
//
// Threads: members marked [any] may be called from any thread and return immediately, the others
// only on the writer thread.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <string_view>

#include "core/replica/comparison_schedule.hpp"
#include "core/replica/index_repair.hpp"
#include "core/services/cluster_state.hpp"
#include "core/services/node_health.hpp"
#include "core/services/node_runtime.hpp"
#include "core/services/replica_listener.hpp"
#include "core/services/write_router.hpp"
#include "core/storage/engine_reads.hpp"
#include "core/storage/engine_replica.hpp"
#include "core/wire/batch_codec.hpp"
#include "core/writing/replica_progress.hpp"

namespace quorate {

inline constexpr std::string_view kWayOutOfDispute =
    "No backup takes a snapshot of the database. Start any data node that is away, or stop all "
    "nodes, and run `quorate recover` to choose a copy.";

class ReplicaVerifier {
 public:
  using Done = std::move_only_function<void(Result<VerifyReport>)>;

  ReplicaVerifier(const NodeRuntime& node, const ClusterState& cluster, NodeHealth& health,
                  WriteRouter& router, ReplicaListener& listener, EngineReplica& engine,
                  EngineReads& engine_reads, ReplicaProgress& progress, Index copied_at)
      : node_(node),
        cluster_(cluster),
        health_(health),
        router_(router),
        listener_(listener),
        engine_(engine),
        engine_reads_(engine_reads),
        progress_(progress),
        copied_at_(copied_at),
        indexes_(node, health, router, progress, [this] { doubt_copies(); }) {}

  // [any] Compares all copies at one index, and has wrong ones replaced. See Submission::can_wait.
  void verify(std::int64_t deadline_us, Done done, bool can_wait);

  // Digests the database at a barrier that has just been applied, and sends the result to the
  // requester.
  void report_content(const BarrierRecord& barrier, Index index);
  void handle(const NodeId& from, ContentReport& report);
  // Replaces this copy, because the leader has found it to be wrong.
  void handle(const NodeId& from, RepairContent& order) const;

  // Records that copies may differ for a new reason, so that all are compared.
  void doubt_copies();
  // [any] The same, if this failure of a read suggests that the copy is damaged. If it proves that,
  // as `quarantined` does, this node is quarantined.
  void suspect_copy(const Error& failure);
  // [any] Quarantines this node, if content_digest() or snapshot() has failed because of damage.
  void note_failed_check(const Error& failure);
  // [any] Whether this leader has found that copies differ, and no majority agrees.
  bool is_disputed() const { return is_disputed_; }
  // [any] Error: node_unavailable, while the database is disputed. No backup may take it then.
  Result<void> check_undisputed() const;
  // See AppliedReport::doubt.
  std::uint64_t doubt() const { return doubt_; }

  // Resets leader-only state when leadership changes.
  void on_leadership_change();
  // Records the commit index of the current leader.
  void hear_leader(Index commit) { heard_leader_at_ = commit; }

  // As leader: compares the copies when that is due.
  void maintain(std::int64_t now_us);
  // Finishes comparisons that have nothing more to wait for.
  void expire(std::int64_t now_us);
  void fail_all(const Error& why);
  // Closing the database would forget a dispute.
  bool is_idle() const { return verifications_.empty() && !is_disputed_; }

 private:
  struct Verification {
    std::int64_t deadline_us = 0;
    // 0 until the barrier is committed.
    Index index = 0;
    std::map<NodeId, ContentReport> reports;
    Done done;
  };

  bool is_awaited(const BarrierRecord& barrier, Index index) const;
  void finish(std::uint64_t token);
  std::map<NodeId, std::uint64_t> doubts() const;
  bool reaches_all_copies() const;
  bool has_unchecked(const std::map<NodeId, std::uint64_t>& doubts) const;
  bool reaches_copy(const NodeId& member) const;
  void judge(VerifyReport report);
  void repair(const std::string& why) const;

  const NodeRuntime& node_;
  const ClusterState& cluster_;
  NodeHealth& health_;
  WriteRouter& router_;
  ReplicaListener& listener_;
  EngineReplica& engine_;
  EngineReads& engine_reads_;
  ReplicaProgress& progress_;
  // See ContentReport::copied_at.
  const Index copied_at_;
  IndexRepair indexes_;
  ComparisonSchedule schedule_{node_.writer(), node_.cluster_id(),
                               to_us(node_.timing().compare_every)};
  std::map<std::uint64_t, Verification> verifications_;
  Index heard_leader_at_ = 0;
  std::uint64_t doubt_ = 0;
  // Failed reads start no comparison before this time.
  std::atomic<std::int64_t> suspects_from_us_ = 0;
  std::atomic<bool> is_disputed_ = false;
  // Everything below is used only by the leader.
  // ContentReport::copied_at of each node when all copies were last equal.
  std::map<NodeId, Index> trusted_copies_;
  std::int64_t compared_us_ = 0;
  // The doubts of all nodes that have been dealt with.
  std::map<NodeId, std::uint64_t> settled_;
  // Those for which the doubting node has at least checked its own pages.
  std::map<NodeId, std::uint64_t> checked_;
  // The last comparison lacked at least one copy.
  bool lacked_copies_ = false;
  bool is_comparing_ = false;
};

// Compares the nodes that answered, and fills in `differences` and `equal`.
void compare(VerifyReport& report);

}  // namespace quorate
