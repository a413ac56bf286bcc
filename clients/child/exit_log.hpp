// The latest exits of a host's application, which its reports show.
//
// Threads: any.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/util/checked_mutex.hpp"
#include "base/util/unix_time.hpp"
#include "protocol/reports/application_report.hpp"

namespace quorate::child {

class ExitLog {
 public:
  void add(std::uint8_t exit_code, std::string cause, std::int64_t at_ms = unix_ms())
      EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    if (exits_.size() == ApplicationExit::kMostKept) exits_.erase(exits_.begin());
    exits_.push_back({.at_ms = at_ms, .exit_code = exit_code, .cause = std::move(cause)});
  }

  // Oldest first.
  std::vector<ApplicationExit> list() const EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    return exits_;
  }

 private:
  mutable Mutex mutex_;
  std::vector<ApplicationExit> exits_ GUARDED_BY(mutex_);
};

}  // namespace quorate::child
