// Requests the URL of `--health` again and again, during one run of the application.
//
// Threads: one of its own, and any for the rest.
#pragma once

#include <atomic>
#include <functional>
#include <string>
#include <thread>

#include "base/util/checked_mutex.hpp"
#include "base/util/waiting.hpp"
#include "clients/child/health_record.hpp"

namespace quorate::child {

// Returns what is wrong with it, or an empty text.
std::string health_url_problem(const std::string& url);

class HealthCheck {
 public:
  // `can_work` tells whether the application runs and its commits are prompt. It may block briefly.
  HealthCheck(std::string url, std::function<bool()> can_work);
  ~HealthCheck() { is_cancelled_ = true; }

  HealthRecord record() const EXCLUDES(mutex_);
  // Of the last check that has failed.
  std::string failure() const EXCLUDES(mutex_);

 private:
  SteadyTime check() EXCLUDES(mutex_);

  const std::string url_;
  const std::function<bool()> can_work_;
  std::atomic<bool> is_cancelled_ = false;
  mutable Mutex mutex_;
  HealthRecord record_ GUARDED_BY(mutex_);
  std::string failure_ GUARDED_BY(mutex_);
  SteadyTime checked_at_ GUARDED_BY(mutex_) = SteadyTime::clock::now();
  std::jthread thread_;
};

}  // namespace quorate::child
