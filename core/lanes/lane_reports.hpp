// Keeps the reports of a lane's ClusterState. What they say about a node comes from that node's own
// report, and what they say about this database from its lane there. A lane reports only while it
// has something to tell, so that a quiet database causes no messages.
//
// Threads: the lane's strand.
#pragma once

#include <map>

#include "core/replica/replica.hpp"
#include "core/services/cluster_state.hpp"
#include "core/services/node_health.hpp"

namespace quorate {

class LaneReports {
 public:
  LaneReports(const NodeRuntime& node, ClusterState& cluster, const NodeHealth& health,
              Replica& replica)
      : node_(node), cluster_(cluster), health_(health), replica_(replica) {}

  // --- as leader ---

  void take_of_nodes(std::map<NodeId, AppliedReport> reports);
  void take_of_lane(const NodeId& from, AppliedReport report);
  void on_unreachable(const NodeId& node) { of_lanes_[node].is_gone = true; }
  void clear() { of_lanes_.clear(); }
  // Combines both. Call this periodically, too, because what a lane has said expires.
  void merge();

  // --- as follower ---

  // Returns whether a report is due, which then counts as sent.
  bool take_due();
  // Whether it will report again without a new reason.
  bool is_sending() const;

 private:
  struct Heard {
    AppliedReport report;
    std::int64_t holds_until_us = 0;
    bool is_gone = true;
  };

  void add(const NodeId& member, const Heard& heard);

  const NodeRuntime& node_;
  ClusterState& cluster_;
  const NodeHealth& health_;
  Replica& replica_;
  std::map<NodeId, AppliedReport> of_nodes_;
  std::map<NodeId, Heard> of_lanes_;
  std::int64_t sent_us_ = 0;
  // A report that the leader waits for is repeated until then, because it may be lost.
  std::int64_t repeats_until_us_ = 0;
};

}  // namespace quorate
