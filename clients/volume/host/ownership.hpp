// The second half of the ownership protocol: runs the application on a volume that a Standby has
// taken, until it ends or the volume moves or is lost.
//
// Threads: one. It must outlive all calls to its tree and its shipper.
#pragma once

#include <memory>

#include "base/util/checked_mutex.hpp"
#include "clients/volume/host/host_parts.hpp"

namespace quorate::volume {

struct OwnershipEnd {
  // After the last two, the host stands by again, with a new lease and a new follower.
  enum class Kind : std::uint8_t { exited, moved, lost };

  Kind kind = Kind::exited;
  int exit_code = 0;
  // The cluster has confirmed the end, so it was still there.
  bool is_released = false;
};

class Ownership {
 public:
  Ownership(HostParts host, std::unique_ptr<VolumeTree> tree);

  // Blocks. Afterwards the application is killed and closed, and the volume is released if the
  // cluster responds. Errors: a final one, or an end at which changes could not be committed.
  Result<OwnershipEnd> run();

  VolumeTree& tree() const { return *tree_; }
  // As the cluster has last confirmed it.
  VolumeState state() const { return shipper_->state(); }
  // Any thread may call it. See Shipper::waiting_for().
  fuse::Millis waiting_for() const { return shipper_->waiting_for(); }

 private:
  Result<OwnershipEnd> serve();
  Result<OwnershipEnd> supervise();
  Result<void> flush();
  void abandon();
  void hold_if_unmounted();

  // All three keep the permit current, and fail as soon as the shipper does.
  Result<void> tend();
  Result<void> wait_until(SteadyTime deadline, const std::function<bool()>& is_met);
  // Runs work that may wait for the cluster. If it gives up, it abandons the volume.
  Result<void> run_beside(SteadyTime deadline, const std::function<Result<void>()>& work);

  void note_failure(const ShippingFailure& failure) EXCLUDES(mutex_);
  std::optional<ShippingFailure> failure() const EXCLUDES(mutex_);

  const HostParts host_;
  RunPermit permit_;
  // Set while a stop is requested and the permit has lapsed.
  std::optional<SteadyTime> give_up_at_;
  std::atomic<bool> is_killed_ = false;
  mutable Mutex mutex_;
  std::optional<ShippingFailure> failure_ GUARDED_BY(mutex_);
  const std::unique_ptr<VolumeTree> tree_;
  const std::unique_ptr<Shipper> shipper_;
};

}  // namespace quorate::volume
