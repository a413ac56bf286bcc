// Releases the packets of a queue once a ResponseGate lets them pass.
//
// Threads: one of its own. Any may call it. Destruction drops the packets, and may wait as
// ResponseGate::take_ticket() does.
#pragma once

#include <atomic>
#include <thread>

#include "base/files/owned_descriptor.hpp"
#include "clients/volume/gate/packet_queue.hpp"
#include "clients/volume/relay/response_gate.hpp"

namespace quorate::volume {

class PacketHolder {
 public:
  // Asked on its thread after it has read some packets.
  using NeedsTicket = std::function<bool()>;

  // Without `needs_ticket`, all packets do, and it has their connections share commits.
  PacketHolder(PacketQueue queue, ResponseGate gate, NeedsTicket needs_ticket = nullptr);

  // Makes it try the ResponseGate again at once.
  void wake() const;
  bool has_packets() const { return has_packets_; }
  // Afterwards, it releases none. It may wait as the destructor does.
  void stop() { thread_ = {}; }

 private:
  void serve(const std::stop_token& stop, PacketQueue queue);

  const ResponseGate gate_;
  const NeedsTicket needs_ticket_;
  const OwnedDescriptor wake_;
  std::atomic<bool> has_packets_ = false;
  std::jthread thread_;
};

}  // namespace quorate::volume
