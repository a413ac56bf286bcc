// Decides which branch of its cluster a node belongs to. Copies of a cluster's files that run as a
// cluster of their own have the same ids and the same past, but they are in the next branch, and
// nodes of different branches refuse each other (decision 0005 in docs/internals/decisions).
//
// Not thread-safe.
#pragma once

#include <cstdint>
#include <limits>
#include <set>
#include <string>

#include "core/cluster/cluster_config.hpp"
#include "server/cluster/peer_record.hpp"
#include "server/peer/peer_options.hpp"

namespace quorate {

// Returns the addresses in --cluster and --join.
std::set<std::string> named_addresses(const MemberConfig& member);

class BranchChoice {
 public:
  // For a node without files, which takes the branch of the peers that it meets.
  BranchChoice() = default;
  // For a member that now runs at `address`.
  BranchChoice(const MemberConfig& member, const std::string& address, Membership stored,
               const PeerRecord& record);

  const Branches& possible() const { return possible_; }
  // The node has moved, its command line names no address that it knows, and it has met no member
  // yet. It must not dial the stored addresses, which would lead it back to the originals.
  bool is_apart() const { return is_apart_; }

  // Error: identity_mismatch if the peer is of another branch.
  Result<void> admit(const NodeId& self, const PeerHello& hello) const;
  void note_connected(const PeerHello& hello);
  // An apart node has found its cluster waiting for it, and stays in its branch.
  void note_moved();
  // Call this once the node leads, or is connected with the leader.
  void choose();

 private:
  static constexpr std::uint32_t kAny = std::numeric_limits<std::uint32_t>::max();

  Membership stored_;
  Branches possible_{.oldest = 0, .newest = kAny};
  bool is_apart_ = false;
};

}  // namespace quorate
