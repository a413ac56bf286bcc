// Takes a cluster from the format of release 0.2 (rows) to pages (decision 0015).
//
// A node whose content has rows follows a leader of 0.2, but cannot run transactions. As leader, it
// keeps them waiting, and transfers leadership to a data node of 0.2 if there is a healthy one.
// Once every member has announced a later release, it compares the copies and sends its own content
// through the log as a base. Until the last entry of that base, the log holds nothing that 0.2
// cannot read. Nothing is stored about an attempt: the next leader starts over.
//
// Threads: the writer thread, except for members marked [any].
#pragma once

#include <atomic>
#include <functional>
#include <string>

#include "core/host/cluster_state.hpp"
#include "core/host/node_health.hpp"
#include "core/host/node_runtime.hpp"
#include "core/host/write_router.hpp"
#include "core/legacy/base_sender.hpp"
#include "core/legacy/waiting_writes.hpp"
#include "core/replica/replica.hpp"

namespace quorate {

class FormatSwitch {
 public:
  struct Options {
    // Every member runs in this process, and so the same release.
    bool hosts_all_members = false;
    // Size of the changes that one log entry holds, approximately.
    std::size_t part_bytes = 0;
    // Transfers leadership to a node that has caught up, if there is one.
    std::function<void()> yield_leadership;
  };

  // The replica must just have been opened.
  FormatSwitch(const NodeRuntime& node, const ClusterState& cluster, NodeHealth& health,
               WriteRouter& router, Replica& replica, Options options);

  // [any] Whether this leader must pass the submission to hold() instead of carrying it out.
  bool must_wait(const Submission& submission) const;
  // [any]
  void hold(Submission&& submission) { waiting_.add(std::move(submission)); }
  // [any] False if this node would keep transactions waiting as leader.
  bool could_lead() const { return !is_blocked_; }
  // [any] Whether this node knows that writes wait for the switch.
  bool stops_writes() const { return has_rows_ && (cluster_.leads || options_.hosts_all_members); }

  void note_committed(const Entry& entry);
  // Ends the attempt, and hands back what waits. For a new leadership, and a node that stops.
  void start_over();
  // Takes the next step, if there is one.
  void maintain();

 private:
  void lead();
  // Returns what the switch waits for; empty if every member is ready for it.
  std::string missing_members() const;
  bool has_old_data_node() const;
  void compare();
  void take_comparison(const Result<VerifyReport>& report);
  void take_failure(const Error& error);
  void end_attempt();
  void say(const std::string& text);

  const NodeRuntime& node_;
  const ClusterState& cluster_;
  NodeHealth& health_;
  Replica& replica_;
  const Options options_;
  WaitingWrites waiting_;
  BaseSender sender_;
  const bool has_rows_;
  std::atomic<bool> is_blocked_;
  // No entry after this index holds a transaction.
  Index last_write_;
  // Why writes wait.
  std::string reason_;

  // What belongs to one attempt.
  struct Attempt {
    std::uint64_t number = 0;
    bool is_comparing = false;
    int comparisons = 0;
    bool has_compared = false;
    // The copies differ, and no majority agrees.
    bool is_disputed = false;
    int failures = 0;
    std::int64_t not_before_us = 0;
  };
  Attempt attempt_;
};

}  // namespace quorate
