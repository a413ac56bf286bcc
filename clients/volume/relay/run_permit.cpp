#include "clients/volume/relay/run_permit.hpp"

#include <utility>

#include "clients/child/lease_clock.hpp"
#include "protocol/volumes/volume_rules.hpp"

namespace quorate::volume {

void RunPermit::update(const fuse::MountLease& lease, Shipper& shipper) {
  // The clock is read last, so that a pause in between counts as a lapse.
  const auto former_end = std::exchange(lease_end_, lease.valid_until());
  const auto now = child::since_boot();
  if (now >= former_end) confirmation_.reset();
  if (now >= lease_end_) return;
  if (!confirmation_) confirmation_ = shipper.request_commit();
  if (shipper.wait_for(*confirmation_, {}) || !obeys(VolumeRule::commit_before_thaw))
    end_ = lease_end_;
}

std::chrono::milliseconds RunPermit::time_left() const {
  return is_revoked_ ? std::chrono::milliseconds(0) : end_.load() - child::since_boot();
}

}  // namespace quorate::volume
