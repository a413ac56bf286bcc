// Counts events that others can cause as often as they like, so that they do not fill a log.
// Thread-safe.
#pragma once

#include <chrono>
#include <map>
#include <mutex>
#include <string>

namespace quorate {

class RepeatedEvents {
 public:
  // Returns how often this has happened within `time`, including now, if that is worth a line: at
  // the first, the tenth, the hundredth time and so on. Otherwise 0. When many different things
  // happen, the rest of a minute's are counted together.
  unsigned note(const std::string& what, std::chrono::seconds time);

 private:
  struct Event {
    unsigned times = 0;
    std::chrono::steady_clock::time_point until;
  };

  std::mutex mutex_;
  // Guarded by mutex_.
  std::map<std::string, Event> events_;
  // Guarded by mutex_. How many different ones began within the current minute.
  unsigned fresh_ = 0;
  std::chrono::steady_clock::time_point minute_ends_;
};

}  // namespace quorate
