// A node that starts at another address than its cluster knows. Its files were moved, or they are a
// copy that must not take the place of the original (docs/decisions/0005-members-are-instances.md).
// This lasts until the node's cluster has recorded the new address. Plain values, for one thread.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/cluster/cluster_config.hpp"
#include "server/cluster/peer_record.hpp"
#include "server/peer/peer_options.hpp"

namespace quorate {

// Returns the addresses of other nodes in --cluster and --join.
std::set<std::string> named_peers(const MemberConfig& member);

class Relocation {
 public:
  using Peers = std::map<NodeId, PeerHello>;

  // Returns nullopt if the node is where `stored` says, or that has no address of a peer.
  static std::optional<Relocation> of(const MemberConfig& member, const std::string& address,
                                      const Membership& stored, const PeerRecord& record);

  // The command line names other peers than before, and none that the files know. The stored
  // addresses may then be those of the originals, so the node must not dial them.
  bool is_apart() const { return is_apart_; }
  const std::string& former_address() const { return former_address_; }

  // A peer at its stored address shows that the command line leads to the same cluster.
  void note_connected(const Peers& present);
  // Returns the members whose addresses a node that is apart has to erase from the membership
  // before it tells any, so that no node of its cluster will ever dial them.
  std::vector<Member> left_behind(const Membership& membership, const Peers& present) const;

 private:
  NodeId id_;
  std::string former_address_;
  Membership stored_;
  std::set<std::string> named_;
  bool is_apart_ = false;
};

// Finds out whether another process runs with this node's id. One refusal proves nothing: a peer
// keeps the connection to a machine that has died until it has been silent for too long.
class DuplicateWatch {
 public:
  using Clock = std::chrono::steady_clock;

  void note_refused(const NodeId& peer, Clock::time_point now);
  void note_connected(const NodeId& peer) { first_refusals_.erase(peer); }
  bool is_certain() const { return is_certain_; }

 private:
  std::map<NodeId, Clock::time_point> first_refusals_;
  bool is_certain_ = false;
};

}  // namespace quorate
