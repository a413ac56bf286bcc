// Remembers which nodes of a cluster of processes have an admin token, as they say when they
// connect. A node without one must not let in the clients that those would refuse. Thread-safe.
#pragma once

#include <atomic>
#include <mutex>
#include <set>

#include "core/cluster/membership.hpp"

namespace quorate {

class AdminTokenHolders {
 public:
  explicit AdminTokenHolders(bool includes_self) : includes_self_(includes_self) {}

  bool includes_self() const { return includes_self_; }
  bool includes_peer() const { return includes_peer_; }

  // What a peer says holds until it connects again, so that its failure opens nothing.
  void note(const NodeId& peer, bool has_token) {
    const std::lock_guard lock(mutex_);
    if (has_token) {
      peers_.insert(peer);
    } else {
      peers_.erase(peer);
    }
    includes_peer_ = !peers_.empty();
  }

 private:
  const bool includes_self_;
  std::atomic<bool> includes_peer_ = false;
  // Guards peers_.
  std::mutex mutex_;
  std::set<NodeId> peers_;
};

}  // namespace quorate
