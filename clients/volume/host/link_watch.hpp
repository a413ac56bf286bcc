// Reports the links of an owner's volume that an import would refuse: what is written through them
// stays on this machine. It stops nothing, because that would bring no data back.
//
// Threads: any may call problem(). It looks on a thread of its own, which its destruction awaits.
#pragma once

#include <filesystem>
#include <string>
#include <thread>
#include <vector>

#include "base/util/checked_mutex.hpp"
#include "clients/volume/tree/volume_tree.hpp"

namespace quorate::volume {

class LinkWatch {
 public:
  // The tree outlives it, and is mounted on `directory`. The patterns are those of --local.
  void start(VolumeTree& tree, const std::filesystem::path& directory,
             const std::vector<std::string>& local_patterns);
  // Names the first such link, and the cure. Usually empty.
  std::string problem() const EXCLUDES(mutex_);

 private:
  void note(const std::string& problem) EXCLUDES(mutex_);

  mutable Mutex mutex_;
  std::string problem_ GUARDED_BY(mutex_);
  std::jthread thread_;
};

}  // namespace quorate::volume
