// Tells a local network who has an address, and asks it: by ARP (RFC 5227), or by IPv6's neighbour
// discovery (RFC 4861).
//
// Threads: any. Errors: not_permitted without CAP_NET_RAW; io_error.
#pragma once

#include <chrono>

#include "clients/volume/address/ip_address.hpp"

namespace quorate::volume {

// Makes the neighbours send to this machine. Does not wait.
Result<void> announce_address(const LocalNetwork& network, const IpAddress& address);

// Returns how many other machines claim the address. Those that ignore pings may count as one.
// Blocks for up to a second.
Result<std::size_t> count_holders(const LocalNetwork& network, const IpAddress& address);

}  // namespace quorate::volume
