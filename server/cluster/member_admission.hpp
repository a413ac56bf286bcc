// Applies the NodeGate to the connections of a member, and audits who joins.
//
// Threads: the executor of the local nodes, except for admit() and note_expelled().
#pragma once

#include <chrono>
#include <map>
#include <vector>

#include "core/coordinator/cluster.hpp"
#include "server/cluster/cluster_member.hpp"
#include "server/peer/peer_options.hpp"

namespace quorate {

class MemberAdmission {
 public:
  // `stored` is the membership in the node's files.
  MemberAdmission(NodeId own, const MemberServices& services, const Membership& stored);

  Result<void> admit(const PeerHello& hello);
  void note_expelled(const std::string& why);
  void follow(const Cluster& cluster, const Membership& membership);

  // Returns the peers whose connections must end. One that has been a member gets some seconds, in
  // which it learns that it was removed, or this node that it was admitted.
  std::vector<NodeId> overstayed(const std::map<NodeId, PeerHello>& peers,
                                 const std::map<NodeId, Instance>& removed);

  // Only the leader records them.
  void audit_joins(const Cluster& cluster, const Membership& before, const Membership& after) const;

 private:
  NodeId own_;
  const AuditLog* audit_;
  NodeGate* gate_;
  std::map<NodeId, std::chrono::steady_clock::time_point> refused_since_;
};

}  // namespace quorate
