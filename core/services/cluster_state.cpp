#include "core/services/cluster_state.hpp"

namespace quorate {

std::vector<NodeId> ClusterState::other_members() const {
  std::vector<NodeId> nodes;
  for (const Member& member : membership.members) {
    if (member.id != node_.id()) nodes.push_back(member.id);
  }
  return nodes;
}

std::vector<NodeId> ClusterState::dual_write_nodes() const {
  std::vector<NodeId> nodes;
  for (const Member& member : membership.members) {
    if (counts_for_dual_write(member) && member.id != node_.id()) nodes.push_back(member.id);
  }
  return nodes;
}

std::int64_t ClusterState::silence_us(const NodeId& member) const {
  const auto reported = reported_us.find(member);
  return node_.now_us() - (reported == reported_us.end() ? leadership_since_us : reported->second);
}

bool ClusterState::is_short_of_space(const NodeId& member) const {
  const auto report = reports.find(member);
  return report != reports.end() && report->second.is_short_of_space;
}

bool ClusterState::in_contact(const Raft::PeerView& peer) const {
  return node_.now_us() - peer.last_contact < to_us(node_.timing().election_timeout);
}

// Reports from before a node lost its files say nothing about its present state.
void ClusterState::adopt(const Membership& next) {
  for (const Member& member : next.members) {
    const Member* before = membership.find(member.id);
    if (before != nullptr && before->instance != member.instance) reports.erase(member.id);
  }
  membership = next;
}

bool counts_for_dual_write(const Member& member) {
  return member.voter && !member.witness && !member.out;
}

Error not_leader(const NodeId& id) {
  return {
      .code = ErrorCode::no_leader, .message = "Node " + id + " is not the leader.", .node = id};
}

}  // namespace quorate
