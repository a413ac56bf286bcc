// Stops and continues all descendants of this process. A parent stops before its children and
// continues after them, so that a shell or a supervisor never finds a child stopped.
//
// Threads: one.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <set>

namespace quorate::child {

// Begin freezing this long before nothing may run any more.
inline constexpr std::chrono::milliseconds kFreezeTime{250};

class ProcessFreezer {
 public:
  // Does not wait for a thread in a FUSE request, which stops when that returns. Another call stops
  // those that something else has continued. Returns false if a process cannot be stopped.
  [[nodiscard]] bool freeze();
  // Processes that were stopped before the freeze stay so.
  void thaw();
  bool is_frozen() const { return is_frozen_; }

 private:
  bool is_frozen_ = false;
  std::set<pid_t> stopped_;
};

}  // namespace quorate::child
