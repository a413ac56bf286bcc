// Holds what a node knows about its cluster: leader, mode, members and their reports. The node
// and each of its lanes have one.
//
// Threads: members marked [any] may be used on any thread, the others only on that of its owner.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <vector>

#include "core/services/consensus.hpp"
#include "core/services/node_runtime.hpp"

namespace quorate {

class ClusterState {
 public:
  explicit ClusterState(const NodeRuntime& node) : node_(node) {}

  std::vector<NodeId> other_members() const;
  // The other nodes that must take part in dual_write.
  std::vector<NodeId> dual_write_nodes() const;
  // As leader: for how long this node has not reported.
  std::int64_t silence_us(const NodeId& member) const;
  // As leader: whether this node has reported that its disk is nearly full.
  bool is_short_of_space(const NodeId& member) const;
  // As leader: whether this peer was heard from within an election timeout.
  bool in_contact(const Raft::PeerView& peer) const;

  // Replaces the membership, and drops the reports of members that have a new instance.
  void adopt(const Membership& next);

  // [any]
  std::atomic<bool> leads = false;
  Leadership leadership;
  // When this node last became the leader, or ceased to be it.
  std::int64_t leadership_since_us = 0;

  // The last entry that a lane has applied, or that the node has delivered.
  Position applied;
  // [any] As of the last delivered entry.
  std::atomic<ConsistencyMode> mode = ConsistencyMode::quorum;
  // As of the last delivered entry.
  Membership membership;

  // On the leader: the latest report of every other node.
  std::map<NodeId, AppliedReport> reports;
  // When each of them last reported.
  std::map<NodeId, std::int64_t> reported_us;
  // On the leader: the index up to which each other log is known to match.
  std::map<NodeId, Index> matches;

 private:
  const NodeRuntime& node_;
};

// Whether this member must take part in dual_write.
bool counts_for_dual_write(const Member& member);

Error not_leader(const NodeId& id);

}  // namespace quorate
