// Tells the interfaces of one machine from those of several. Linux answers ARP for an address on
// each interface that it has in a LAN. But whichever of them gets a ping, the response leaves
// through the same one.
//
// Threads: any. It requires CAP_NET_RAW.
#pragma once

#include <set>

#include "clients/volume/address/ip_address.hpp"

namespace quorate::volume {

// Pings the IPv4 address at each of these interfaces, and returns from how many the responses come.
// That is at most the number of machines, since a firewall may drop pings. Blocks for 0.3 s.
std::size_t count_echo_senders(const LocalNetwork& network, const IpAddress& address,
                               const std::set<MacAddress>& interfaces);

}  // namespace quorate::volume
