// Gives an interface a further address for a limited time, by rtnetlink(7). The address has no
// network of its own, so routes stay as they are, and this machine's connections do not start
// there.
//
// Threads: any. Error: io_error.
#pragma once

#include <chrono>

#include "clients/volume/address/ip_address.hpp"

namespace quorate::volume {

// The kernel removes it within a second after that time, unless it is added again.
Result<void> add_interface_address(const LocalNetwork& network, const IpAddress& address,
                                   std::chrono::seconds lifetime);
// Succeeds if the interface lacks it.
Result<void> remove_interface_address(const LocalNetwork& network, const IpAddress& address);

}  // namespace quorate::volume
