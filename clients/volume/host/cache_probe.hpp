// Uses the cache's disk every second, to notice that it hangs, fails or is full. The host's own
// calls cannot show that: a WAL may bypass FUSE, and an idle host makes none. The probe flushes
// nothing, so it does not wait for the backlog of a busy disk.
//
// Threads: two of its own, since the one that uses the disk may hang. Any may call it.
#pragma once

#include <atomic>
#include <filesystem>
#include <string>
#include <thread>

#include "base/util/waiting.hpp"

namespace quorate::volume {

class CacheProbe {
 public:
  explicit CacheProbe(const std::filesystem::path& cache);

  bool is_full() const { return is_full_; }
  // For how long no probe has succeeded. Time in which the device is busy with other requests
  // counts only in part.
  std::chrono::milliseconds stalled_for() const { return stalled_for_; }
  // Empty while the disk works.
  std::string problem() const;

 private:
  SteadyTime probe();
  SteadyTime count_stall();
  bool is_device_busy();

  const std::filesystem::path cache_;
  // The kernel's statistics of the block device. Some file systems have none.
  const std::filesystem::path statistics_;
  std::atomic<bool> is_full_ = false;
  std::atomic<bool> is_probing_ = false;
  std::atomic<std::uint64_t> successes_ = 0;
  // The errno of the last probe, or 0.
  std::atomic<int> error_ = 0;
  std::atomic<std::chrono::milliseconds> stalled_for_{};
  // Only the counting thread uses these.
  std::uint64_t seen_successes_ = 0;
  std::uint64_t completed_requests_ = 0;
  std::jthread prober_;
  std::jthread counter_;
};

}  // namespace quorate::volume
