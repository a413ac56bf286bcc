// Runs the program of `--on-takeover` until it succeeds. It runs only while the lease is valid, so
// that it cannot draw clients away from a successor.
//
// Threads: one of its own. One other calls it, but any may call problem().
#pragma once

#include <functional>
#include <string>
#include <thread>

#include "base/util/checked_mutex.hpp"
#include "base/util/waiting.hpp"

namespace quorate::volume {

class TakeoverProgram {
 public:
  // The program gets the volume's name as its argument.
  void start(const std::string& program, const std::string& volume,
             std::function<std::chrono::milliseconds()> lease_left) EXCLUDES(mutex_);
  // Kills an attempt that is under way.
  void stop() { thread_ = {}; }
  // Empty before start(), and once the program has succeeded.
  std::string problem() const EXCLUDES(mutex_);

 private:
  void set_problem(std::string problem) EXCLUDES(mutex_);

  mutable Mutex mutex_;
  std::string problem_ GUARDED_BY(mutex_);
  std::jthread thread_;
};

}  // namespace quorate::volume
