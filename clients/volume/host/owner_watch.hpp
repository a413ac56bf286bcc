// A lease shows only that one thread runs. So this watches the host's main thread and its tree,
// both of which wait for the cache's disk, that disk itself, and its commits. If one makes no
// progress, and a standby could take over, the lease is no longer renewed. Waiting for the cluster
// is no stall: it holds up only commits, which count if they get no response while reports do.
//
// Threads: two of its own. The main thread calls it, but any may call stalled_for().
#pragma once

#include <functional>
#include <optional>
#include <thread>

#include "base/util/stall_watch.hpp"
#include "clients/fuse/mount_lease.hpp"
#include "clients/volume/link/stuck_steps.hpp"
#include "clients/volume/tree/volume_tree.hpp"

namespace quorate::volume {

class OwnerWatch {
 public:
  // Returns whether a standby could take over, or nullopt if it cannot tell.
  using FindSuccessor = std::function<std::optional<bool>()>;

  // See CacheProbe::stalled_for().
  using CacheStall = std::function<fuse::Millis()>;

  struct Link {
    StuckSteps& steps;
    // By since_boot(). A host that has just left the volume for this reason keeps it until then,
    // since the others seem to fare no better.
    fuse::Millis stays_until{0};
  };

  // The references outlive it. The main thread beats `rounds` in each round of every wait.
  OwnerWatch(
      fuse::MountLease& lease, StallWatch& rounds, Link link, FindSuccessor has_successor,
      CacheStall cache_stall = [] { return fuse::Millis(0); });

  // The tree outlives it.
  void follow(VolumeTree& tree);
  // 0 unless it is a second or more.
  fuse::Millis stalled_for() const;
  // For the Link of this host's next ownership.
  fuse::Millis stays_stuck_until() const { return stays_stuck_until_; }

 private:
  SteadyTime check();
  bool is_link_stuck(SteadyTime now);

  fuse::MountLease& lease_;
  StallWatch& rounds_;
  const Link link_;
  const FindSuccessor has_successor_;
  const CacheStall cache_stall_;
  StallWatch tree_watch_;
  std::atomic<bool> has_tree_ = false;
  std::atomic<fuse::Millis> stays_stuck_until_ = link_.stays_until;
  // Only the checking thread uses these.
  SteadyTime successor_check_due_;
  SteadyTime withheld_at_;
  bool was_withheld_ = false;
  std::jthread checker_;
  std::jthread tree_visitor_;
};

}  // namespace quorate::volume
