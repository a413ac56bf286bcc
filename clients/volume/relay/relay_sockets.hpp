// The addresses and sockets of the relay. No call blocks.
#pragma once

#include <unistd.h>

#include <cstdint>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/files/owned_descriptor.hpp"
#include "base/util/error.hpp"

namespace quorate::volume {

struct RelayedPort {
  // An IP address. "::" stands for all of both families.
  std::string host = {};
  std::uint16_t public_port = 0;
  // On the loopback interface.
  std::uint16_t private_port = 0;
};

// Each is HOST:PUBLIC:PRIVATE. Error: malformed_request, also if the relay would reach itself.
Result<std::vector<RelayedPort>> parse_relayed_ports(std::span<const std::string> texts);

// Error: io_error.
Result<OwnedDescriptor> listen_publicly(const RelayedPort& port);

// Closing one of these two resets its connection until end_stream(). So a host that dies does not
// make a stream look complete. If the result is not open, errno says why.
OwnedDescriptor accept_client(const OwnedDescriptor& listener);
OwnedDescriptor begin_connecting(const std::string& host, std::uint16_t port);
void end_stream(const OwnedDescriptor& socket);

// Returns the line of the PROXY protocol, version 1, or nullopt if the client is gone.
std::optional<std::string> proxy_header(const OwnedDescriptor& client);

}  // namespace quorate::volume
