// What both halves of the ownership protocol work with.
#pragma once

#include "clients/volume/host/hosted_application.hpp"

namespace quorate::volume {

// They outlive those that use them. The lease is started, and must not be relied on.
struct HostParts {
  VolumeLink& link;
  const fuse::MountLease& lease;
  HostedApplication& application;
};

// Has no effect unless this host is the owner. If it returns false, the lease runs out instead.
inline bool release_volume(const HostParts& host) {
  constexpr std::chrono::seconds kMaxReleaseTime{2};
  if (!host.lease.is_valid()) return false;
  const Result<StepOutcome> released = retry_until(
      fuse::Clock::now() + kMaxReleaseTime, fuse::kRetryPause,
      [&host] { return host.link.try_step({ReleaseStep{.mount = host.lease.owner().mount}}); },
      [](const Error& error) { return !is_final(error); });
  return released && released->verdict == StepOutcome::Verdict::done;
}

}  // namespace quorate::volume
