// Relays TCP connections to the application, and passes its responses through a ResponseGate. One
// thread serves all connections. Clients beyond the limit wait in the kernel's backlog.
//
// Threads: any.
#pragma once

#include <memory>

#include "clients/volume/relay/relay_sockets.hpp"
#include "clients/volume/relay/response_gate.hpp"

namespace quorate::volume {

struct RelayOptions {
  std::vector<RelayedPort> ports = {};
  bool has_proxy_protocol = false;
};

class ResponseRelay {
 public:
  // Closes the ports, and resets the connections.
  virtual ~ResponseRelay() = default;

  // Closes the ports, and continues the connections with an open gate. See ResponseGate::open().
  virtual void finish() = 0;
  // Makes it try the gate again at once.
  virtual void wake() const = 0;
  // Whether any client has yet to get the end of its stream.
  virtual bool has_responses() const = 0;
  // Whether it has had no room for another connection in the last few seconds.
  virtual bool is_full() const = 0;
};

// Tells the user about a relay that is full.
std::string describe_full_relay();

// Listens at once. Error: io_error.
Result<std::unique_ptr<ResponseRelay>> start_relay(const RelayOptions& options, ResponseGate gate);

}  // namespace quorate::volume
