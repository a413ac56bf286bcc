// Tells whether a node that has forwarded a request to this leader is still there for the response.
//
// Threads: the writer thread.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>

#include "core/services/consensus.hpp"
#include "core/services/node_runtime.hpp"

namespace quorate {

class Forwarders {
 public:
  Forwarders(const NodeRuntime& node, const Consensus& consensus)
      : node_(node), consensus_(consensus) {}

  void on_unreachable(const NodeId& via) { closed_us_[via] = node_.now_us(); }

  // Whether the connection to `via` was closed after its request of `asked_us`, or it has been
  // silent since for several heartbeats. False if `via` is empty.
  bool is_gone(const NodeId& via, std::int64_t asked_us) const {
    const auto closed = closed_us_.find(via);
    if (closed != closed_us_.end() && closed->second >= asked_us) return true;
    // Shorter than a lock holder's silence, so that a machine that has just lost power is noticed
    // in time.
    const std::int64_t patience_us = std::max(kHeartbeats * to_us(node_.timing().heartbeat),
                                              to_us(node_.limits().turn_silence) / 2);
    const std::int64_t since_us = node_.now_us() - patience_us;
    if (via.empty() || asked_us > since_us) return false;
    const ConsensusView view = consensus_.view();
    const auto peer = view.peers.find(via);
    return peer != view.peers.end() && peer->second.last_contact <= since_us;
  }

 private:
  static constexpr std::int64_t kHeartbeats = 4;

  const NodeRuntime& node_;
  const Consensus& consensus_;
  std::map<NodeId, std::int64_t> closed_us_;
};

}  // namespace quorate
