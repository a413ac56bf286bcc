// Decides until when an owner's application may run and respond. Renewals of the lease extend the
// permit while it lasts. At first, and after it has lapsed, a takeover may be under way: it then
// requires a renewal and a later commit (see TakeStep).
//
// Threads: one calls update(), and any the rest. Nothing blocks.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <optional>

#include "clients/fuse/mount_lease.hpp"
#include "clients/volume/sync/shipper.hpp"

namespace quorate::volume {

class RunPermit {
 public:
  // Call it many times per lease.
  void update(const fuse::MountLease& lease, Shipper& shipper);
  // Ends it for good.
  void revoke() { is_revoked_ = true; }

  std::chrono::milliseconds time_left() const;
  bool is_valid() const { return time_left().count() > 0; }

 private:
  // Both by since_boot().
  std::chrono::milliseconds lease_end_{0};
  std::atomic<std::chrono::milliseconds> end_{};
  // The ticket of a commit that began after the lease's last lapse.
  std::optional<std::uint64_t> confirmation_;
  std::atomic<bool> is_revoked_ = false;
};

}  // namespace quorate::volume
