// Keeps an address on this machine while its lease is valid. The address's lifetime is the rest of
// the lease, so the kernel removes it if this process is killed or paused.
//
// Threads: one of its own. One other calls it, but any may call problem().
#pragma once

#include <functional>
#include <thread>

#include "base/util/checked_mutex.hpp"
#include "base/util/waiting.hpp"
#include "clients/volume/address/ip_address.hpp"
#include "clients/volume/link/cluster_volume.hpp"

namespace quorate::volume {

// Error: precondition_failed, if a machine has it that is no host of the volume. It waits out the
// address of a host that was killed. Further errors: those of the network, and of the cluster,
// which it asks only if the address is in use.
Result<void> check_address_is_free(const IpAddress& address, const ClusterClient& cluster,
                                   const std::string& volume, std::chrono::milliseconds lease);

class FloatingAddress {
 public:
  using LeaseLeft = std::function<std::chrono::milliseconds()>;

  // Before start(), in each round of a standby: looks whether clients could reach the address here.
  void stand_by(const IpAddress& address);
  // Adds the address before it returns, so that the application can listen on it.
  Result<void> start(const IpAddress& address, LeaseLeft lease_left);
  // Removes it for good. May be called without start().
  void stop();
  // Empty unless clients cannot reach the address on this machine.
  std::string problem() const EXCLUDES(mutex_);
  // Whether the problem has lasted for longer than a link takes to come back after a reset.
  bool is_cut_off() const EXCLUDES(mutex_);

 private:
  Result<void> follow_lease();
  Result<void> place(std::chrono::milliseconds lease_left);
  Result<void> remove();
  SteadyTime tend();
  void note(const Result<void>& outcome) EXCLUDES(mutex_);

  IpAddress address_;
  LeaseLeft lease_left_;
  // Set while it has the address.
  std::optional<LocalNetwork> network_;
  SteadyTime look_due_;
  SteadyTime renewal_due_;
  SteadyTime announcement_due_;
  std::chrono::milliseconds announcement_pause_{0};
  mutable Mutex mutex_;
  std::string problem_ GUARDED_BY(mutex_);
  SteadyTime failing_since_ GUARDED_BY(mutex_);
  std::jthread thread_;
};

}  // namespace quorate::volume
