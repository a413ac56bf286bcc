// Finds and replaces copies of the content that have diverged. The majority's rows win, even over
// the leader's. The leader compares all copies periodically, and soon after a node has found a row
// that differs from the leader's. Nodes in the minority re-sync from a snapshot. If no majority
// agrees, every node keeps its copy and the difference is reported.
//
// Threads: members marked [any] may be called from any thread and return immediately, the others
// only on the writer thread.
#pragma once

#include <atomic>
#include <functional>
#include <map>

#include "core/node/node_context.hpp"

namespace quorate {

class ContentVerifier {
 public:
  using Done = std::move_only_function<void(Result<VerifyReport>)>;

  explicit ContentVerifier(NodeContext& node) : node_(node) {}

  // [any] Compares all copies at one index, and has wrong ones replaced.
  void verify(std::int64_t deadline_us, Done done);

  // Digests the content at a barrier that has just been applied, and sends the result to the
  // requester.
  void report_content(const BarrierRecord& barrier, Index index);
  void handle(const NodeId& from, ContentReport& report);
  // Replaces this copy, because the leader has found it to be wrong.
  void handle(const NodeId& from, RepairContent& order) const;

  // Records that copies may differ for a new reason, so that all are compared.
  void doubt_copies();
  // [any] The same, for a copy that may be damaged.
  void suspect_copy();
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
  void judge(VerifyReport report);

  NodeContext& node_;
  std::map<std::uint64_t, Verification> verifications_;
  Index heard_leader_at_ = 0;
  std::uint64_t doubt_ = 0;
  std::atomic<bool> is_suspect_ = false;
  // Everything below is used only by the leader.
  // ContentReport::copied_at of each node when all copies were last equal.
  std::map<NodeId, Index> trusted_copies_;
  std::int64_t compared_us_ = 0;
  // The doubts of all nodes that have been dealt with.
  std::map<NodeId, std::uint64_t> settled_;
  // The last comparison lacked at least one copy.
  bool lacked_copies_ = false;
  bool is_comparing_ = false;
};

// Compares the nodes that answered, and fills in `differences` and `equal`.
void compare(VerifyReport& report);

}  // namespace quorate
