// Keeps other load on the machine from using up an engine's time limits.
#pragma once

#include <ctime>
#include <optional>

namespace quorate::testing {

// While one of these exists, steady_clock counts only this thread's CPU time. Other threads see the
// real time, so a deadline must stay on its thread, like this object. When the last one ends, the
// clock jumps forward to the real time.
class WorkClock {
 public:
  WorkClock();
  ~WorkClock();
  WorkClock(const WorkClock&) = delete;
  WorkClock& operator=(const WorkClock&) = delete;

  // Returns nullopt if this thread has none.
  static std::optional<timespec> now();
};

}  // namespace quorate::testing
