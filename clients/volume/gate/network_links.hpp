// The network interfaces of this machine and of its containers, by rtnetlink(7). A container's
// interface is one end of a veth. The other end is a **port** of a bridge on the machine.
//
// Threads: any. No call waits for a process. Errors: io_error.
#pragma once

#include <sys/types.h>

#include <optional>
#include <set>

#include "clients/volume/gate/netlink_socket.hpp"

namespace quorate::volume {

// Docker begins the name of each port like this.
inline constexpr std::string_view kPortPrefix = "veth";

// By their indexes, which the kernel does not use twice.
using Ports = std::set<int>;

struct NetworkLink {
  int index = 0;
  std::string name = {};
  // Such as "veth". Empty for hardware and for loopback.
  std::string kind = {};
  // Its MAC address, as six bytes.
  std::string address = {};
  bool has_bridge = false;
  // The other end of a veth, or the device beneath this one.
  int peer = 0;
  // Set if the peer is in another network. Equal numbers mean the same network.
  std::optional<int> peer_network = {};

  bool is_port() const { return kind == "veth" && has_bridge && name.starts_with(kPortPrefix); }
};

// Those of this thread's network.
Result<std::vector<NetworkLink>> list_links();
// Does the work on another thread, which has the network of the process. Does nothing if the
// process is gone, or has this thread's network.
Result<void> in_network_of(pid_t process, const std::function<void()>& work);

// Switches the ports off, and all others that lead into the same networks. The sockets of a killed
// container go on sending for as long as it has a port.
Result<void> sever_ports(const Ports& ports);

}  // namespace quorate::volume
