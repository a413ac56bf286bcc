// A lease shows only that one thread runs. So this watches the host's main thread and its tree,
// both of which wait for the cache's disk. If one makes no progress, and a standby could take over,
// the lease is no longer renewed. Waiting for the cluster is no stall: it holds neither of them up.
//
// Threads: two of its own. The main thread calls it, but any may call stalled_for().
#pragma once

#include <functional>
#include <thread>

#include "clients/fuse/mount_lease.hpp"
#include "clients/volume/tree/volume_tree.hpp"
#include "core/host/stall_watch.hpp"

namespace quorate::volume {

class OwnerWatch {
 public:
  // The references outlive it. The main thread beats `rounds` in each round of every wait.
  OwnerWatch(mount::MountLease& lease, StallWatch& rounds, std::function<bool()> has_successor);

  // The tree outlives it.
  void follow(VolumeTree& tree);
  // 0 unless it is a second or more.
  mount::Millis stalled_for() const;

 private:
  SteadyTime check();

  mount::MountLease& lease_;
  StallWatch& rounds_;
  const std::function<bool()> has_successor_;
  StallWatch tree_watch_;
  std::atomic<bool> has_tree_ = false;
  // Only the checking thread uses these.
  SteadyTime successor_check_due_;
  bool was_withheld_ = false;
  std::jthread checker_;
  std::jthread tree_visitor_;
};

}  // namespace quorate::volume
