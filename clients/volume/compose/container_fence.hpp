// The fence does for containers what the keeper does for a command. It is a process that freezes
// them when the lease ends, thaws them at a renewal, and kills them when the host is gone. So that
// happens also if the host is killed or paused.
//
// Threads: any, after start().
#pragma once

#include <chrono>
#include <string>

#include "base/files/owned_descriptor.hpp"
#include "base/util/error.hpp"

namespace quorate::volume {

// The only argument of the fence.
inline constexpr const char* kFenceArgument = "--fence-containers";

// The fence's main function. Returns its exit code.
int run_container_fence();

class ContainerFence {
 public:
  // The fence holds the FUSE device open until it has killed all. See CommandOptions. It keeps the
  // tables of a PacketGate, unless that is -1, until it has also severed the ports.
  Result<void> start(int fuse_device, int gate_tables);

  // Until the first call, the containers are frozen. The time is by since_boot().
  void renew(std::chrono::milliseconds lease_end) const;
  // If the fence does not take the order within a second, it is ended.
  void add(const std::string& container) const;
  void forget(const std::string& container) const;
  void add_port(int port) const;
  void forget_port(int port) const;
  // It then kills the containers, and exits.
  void end() const;
  bool has_ended() const;

 private:
  OwnedDescriptor socket_;
};

}  // namespace quorate::volume
