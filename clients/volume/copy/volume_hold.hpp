// Owns a volume for an import, under a lease, so that no host runs its command.
//
// Threads: one. Calls block.
#pragma once

#include <atomic>

#include "clients/fuse/mount_lease.hpp"
#include "clients/volume/copy/patient_link.hpp"

namespace quorate::volume {

class VolumeHold {
 public:
  VolumeHold(const ClusterClient& cluster, const VolumeAddress& address, fuse::Millis lease)
      : cluster_(cluster), link_(cluster, address), lease_(cluster_, lease) {}
  // Releases the volume. If that fails, the lease runs out.
  ~VolumeHold();

  // Starts the lease. The status shows `purpose` in place of a host's directory.
  Result<void> start(const std::string& purpose);
  // Takes the volume, unless another owner's lease lasts. Returns the state afterwards.
  Result<VolumeState> try_take();

  MountId id() const { return lease_.owner().mount; }
  bool owns(const VolumeState& state) const { return state.owner.mount == id(); }

 private:
  ClusterClient cluster_;
  PatientLink link_;
  std::atomic<bool> has_taken_ = false;
  fuse::MountLease lease_;
};

}  // namespace quorate::volume
