// Asks the kernel, by rtnetlink(7), how this machine reaches the neighbours of an address.
//
// Threads: any. It sends no packet.
#pragma once

#include <optional>

#include "clients/volume/address/ip_address.hpp"

namespace quorate::volume {

struct DirectRoute {
  int interface_index = 0;
  std::size_t prefix_bits = 0;
};

// Returns nullopt if they are behind a router, or have no route.
std::optional<DirectRoute> find_direct_route(const IpAddress& address);

}  // namespace quorate::volume
