// Compares a host's options with those that the cluster stores for its volume.
//
// Threads: one of its own. Any may call it.
#pragma once

#include "base/util/checked_mutex.hpp"
#include "base/util/waiting.hpp"
#include "clients/volume/host/host_options.hpp"
#include "clients/volume/link/cluster_volume.hpp"

namespace quorate::volume {

// See StoredOptions.
std::vector<std::string> essentials_of(const HostOptions& host);

class OptionsWatch {
 public:
  // The references outlive it. It blocks for one short attempt.
  OptionsWatch(const HostOptions& host, const ClusterClient& cluster, VolumeAddress volume);

  // Usually empty.
  std::string problem() const EXCLUDES(mutex_);

 private:
  void compare() EXCLUDES(mutex_);

  const std::vector<std::string> essentials_;
  const ClusterClient& cluster_;
  const VolumeAddress volume_;
  mutable Mutex mutex_;
  std::string problem_ GUARDED_BY(mutex_);
  std::jthread thread_;
};

}  // namespace quorate::volume
