// Keeps processes of earlier releases out of a cluster whose format has been upgraded: they
// could read neither its log nor its messages. Thread-safe.
#pragma once

#include <map>
#include <mutex>

#include "core/cluster/membership.hpp"
#include "server/peer/peer_options.hpp"

namespace quorate {

// The first protocol of releases that know ClusterFormat::catalog.
inline constexpr int kProtocolOfState = 21;

class ReleaseGate {
 public:
  // Closes the gate for good to releases that do not know the membership's format.
  void follow(const Membership& membership);

  // Error: identity_mismatch, which says what to do.
  Result<void> admit(const PeerHello& hello);

  // For a node that an admin adds: check_candidate() repeats what admit() has said of it since
  // expect_candidate().
  void expect_candidate(const NodeId& node);
  Result<void> check_candidate(const NodeId& node) const;

 private:
  // Guards all members below.
  mutable std::mutex mutex_;
  ClusterFormat format_ = ClusterFormat::pages;
  std::map<NodeId, Result<void>> candidates_;
};

}  // namespace quorate
