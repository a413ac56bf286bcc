// A queue of netfilter. The kernel keeps its packets until they are released. It drops those for
// which the queue has no room, and all when this object ends.
//
// Threads: one at a time. No call waits.
#pragma once

#include "clients/volume/gate/netlink_socket.hpp"

namespace quorate::volume {

struct QueuedPackets {
  std::uint32_t last_id = 0;
  // For each packet, a number that is the same throughout its connection.
  std::vector<std::size_t> connections = {};
};

class PacketQueue {
 public:
  // Error: io_error, also if another program has this number.
  static Result<PacketQueue> open(std::uint16_t number);

  // It is readable while read() has packets.
  int descriptor() const { return kernel_.descriptor(); }
  // Returns some of those that have come since the last call, or none.
  QueuedPackets read();
  void release_up_to(std::uint32_t id);

 private:
  PacketQueue(NetlinkSocket kernel, std::uint16_t number)
      : kernel_(std::move(kernel)), number_(number) {}
  NetlinkRequest request(int type) const;

  NetlinkSocket kernel_;
  std::uint16_t number_;
};

}  // namespace quorate::volume
