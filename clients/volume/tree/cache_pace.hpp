// Notices a cache whose disk works, but so slowly that the application mostly waits for it. A disk
// that is merely busy with a large copy moves too many bytes to count.
//
// Threads: any.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>

#include "base/util/checked_mutex.hpp"
#include "base/util/waiting.hpp"

namespace quorate::volume {

class CachePace {
 public:
  void note_write(std::size_t bytes, std::chrono::nanoseconds time) {
    bytes_.fetch_add(bytes, std::memory_order_relaxed);
    busy_ns_.fetch_add(time.count(), std::memory_order_relaxed);
  }

  // Returns 0 unless the disk crawls. Call it several times in each kSampleTime.
  std::chrono::milliseconds crawling_for(SteadyTime now) EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    if (const std::chrono::duration<double> sample = now - sampled_at_; sample >= kSampleTime) {
      const bool is_busy = std::chrono::nanoseconds(busy_ns_.exchange(0)) >= sample * kBusyShare;
      const bool is_slow = static_cast<double>(bytes_.exchange(0)) < sample.count() * kBytesPerS;
      sampled_at_ = now;
      if (!is_busy || !is_slow) prompt_at_ = now;
    }
    return std::chrono::floor<std::chrono::milliseconds>(sampled_at_ - prompt_at_);
  }

 private:
  static constexpr std::chrono::seconds kSampleTime{2};
  static constexpr double kBusyShare = 0.75;
  static constexpr double kBytesPerS = 1e6;

  std::atomic<std::uint64_t> bytes_ = 0;
  std::atomic<std::int64_t> busy_ns_ = 0;
  Mutex mutex_;
  SteadyTime sampled_at_ GUARDED_BY(mutex_);
  SteadyTime prompt_at_ GUARDED_BY(mutex_);
};

}  // namespace quorate::volume
