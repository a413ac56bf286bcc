// Counts the attempts in a row at which a step has not got through. A link may pass small requests
// and lose large ones, so only a step that is as large as the largest ends the series.
//
// Threads: any.
#pragma once

#include <algorithm>
#include <cstddef>

#include "base/util/checked_mutex.hpp"
#include "base/util/waiting.hpp"

namespace quorate::volume {

class StuckSteps {
 public:
  // An attempt has run out of time without a response, and its bytes had stopped moving. Attempts
  // that overlap count as one.
  void note_stuck(std::size_t bytes, SteadyTime began, SteadyTime ended) EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    bytes_ = count_ == 0 ? bytes : std::max(bytes_, bytes);
    if (began < counted_until_) return;
    ++count_;
    counted_until_ = ended;
  }

  // An attempt has succeeded, or its bytes kept moving.
  void note_progress(std::size_t bytes) EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    if (bytes >= bytes_) count_ = 0;
  }

  // Takes back all attempts that have begun so far.
  void excuse(SteadyTime now) EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    count_ = 0;
    counted_until_ = now;
  }

  unsigned count() const EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    return count_;
  }

 private:
  mutable Mutex mutex_;
  unsigned count_ GUARDED_BY(mutex_) = 0;
  std::size_t bytes_ GUARDED_BY(mutex_) = 0;
  SteadyTime counted_until_ GUARDED_BY(mutex_);
};

}  // namespace quorate::volume
