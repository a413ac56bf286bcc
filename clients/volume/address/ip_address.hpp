// An address of either family, and the local network in which this machine could have it.
//
// Threads: any.
#pragma once

#include <sys/socket.h>

#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "base/util/error.hpp"

namespace quorate::volume {

struct IpAddress {
  static std::optional<IpAddress> parse(const std::string& text);

  std::size_t size() const { return family == AF_INET ? 4 : bytes.size(); }
  std::string text() const;
  bool operator==(const IpAddress&) const = default;

  int family = AF_INET;
  // IPv4 has the first four.
  std::array<std::uint8_t, 16> bytes = {};
};

using MacAddress = std::array<std::uint8_t, 6>;

struct LocalNetwork {
  std::string interface;
  int index = 0;
  MacAddress hardware = {};
  IpAddress own_address = {};
  // False if its cable is pulled, or its Wi-Fi is not connected.
  bool has_carrier = false;
  // This machine has the address now, as a floating one.
  bool has_address = false;
  // Of all interfaces of this machine.
  std::set<MacAddress> own_hardware = {};
};

// Of several interfaces in that network, it chooses the one through which responses leave.
// Error: precondition_failed, if it is in no Ethernet or Wi-Fi network of this machine, or if it
// cannot float there.
Result<LocalNetwork> find_local_network(const IpAddress& address);

}  // namespace quorate::volume
