// Counts the attempts in a row at which a step has not got through. A link may pass small requests
// and lose large ones, so only a step that is at least as large ends the series.
//
// Threads: any.
#pragma once

#include <cstddef>

#include "core/util/checked_mutex.hpp"
#include "core/util/waiting.hpp"

namespace quorate::volume {

class StuckSteps {
 public:
  struct Attempt {
    std::size_t bytes = 0;
    SteadyTime began;
    SteadyTime ended;
    // It has run out of time without a response, and its bytes had stopped moving.
    bool is_stuck = false;
  };

  // Attempts that overlap count as one.
  void note(const Attempt& attempt) EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    if (!attempt.is_stuck) {
      if (attempt.bytes >= bytes_) count_ = 0;
    } else if (attempt.began >= counted_until_) {
      ++count_;
      bytes_ = attempt.bytes;
      counted_until_ = attempt.ended;
    }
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
