// The first half of the ownership protocol: follows a volume, and takes it once it is free and the
// cache is current. Ownership is the second half. Neither knows FUSE or processes.
//
// Threads: one, but any may call lag().
#pragma once

#include "clients/volume/host/host_parts.hpp"
#include "clients/volume/sync/follower.hpp"

namespace quorate::volume {

struct StandbyOptions {
  // This host has just moved the volume away, so another one may go first.
  bool yields = false;
  // When the host first tried to reach the cluster.
  SteadyTime started_at = fuse::Clock::now();
  // Called in each round. An error means that this host could not take over, and ends the wait.
  std::function<Result<void>()> check_host = [] { return Result<void>(); };
  // Called before each attempt. It returns true to leave the volume to another standby.
  std::function<bool()> holds_back = [] { return false; };
};

class Standby {
 public:
  Standby(HostParts host, Follower& follower, const StandbyOptions& options);

  // Returns true when this host owns the volume and the follower has caught up since, or false
  // after a request to stop. Waits through outages, so all errors are final.
  Result<bool> wait_for_volume();
  // Whether it has tried to take the volume. A host that gives up must then release it.
  bool may_own() const { return may_own_; }
  // For how long the cache has not been known to be current.
  fuse::Millis lag() const;

 private:
  Result<bool> try_to_take(const VolumeState& state);
  Result<bool> send_take(bool is_probe);
  fuse::Millis pause_after(const VolumeState& state);
  void note_outage();
  void announce(const VolumeState& state);

  const HostParts host_;
  Follower& follower_;
  const std::function<Result<void>()> check_host_;
  const std::function<bool()> holds_back_;
  SteadyTime checked_at_;
  // Before these times, it takes no volume that is free, and none from a silent owner.
  SteadyTime yields_until_;
  SteadyTime grace_until_;
  // When the cache should next be found current.
  std::atomic<SteadyTime> due_at_;
  // The volume's, at the last round, and when it was last seen to change.
  std::uint64_t version_ = 0;
  SteadyTime busy_at_ = fuse::Clock::now();
  bool may_own_ = false;
  bool has_announced_ = false;
};

}  // namespace quorate::volume
