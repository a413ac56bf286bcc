// How a thread waits for something that cannot notify it. These waits block, so code on an Executor
// posts a timed task instead, and a coroutine uses server/http/async_waiting.hpp.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <stop_token>
#include <thread>
#include <utility>

namespace quorate {

using SteadyTime = std::chrono::steady_clock::time_point;

// Checks the condition at once, even after the deadline, and again after each pause. Returns false
// if a check fails when the deadline has passed.
template <typename Condition>
bool poll_until(SteadyTime deadline, SteadyTime::duration pause, const Condition& is_met) {
  while (!is_met()) {
    if (SteadyTime::clock::now() >= deadline) return false;
    std::this_thread::sleep_for(pause);
  }
  return true;
}

// Returns the Result of the first attempt that succeeds, or else of the last. `may_retry` gets the
// error of each attempt that fails before the deadline.
template <typename Attempt, typename MayRetry>
auto retry_until(SteadyTime deadline, SteadyTime::duration pause, const Attempt& attempt,
                 const MayRetry& may_retry) {
  while (true) {
    auto result = attempt();
    if (result || SteadyTime::clock::now() >= deadline || !may_retry(result.error())) return result;
    std::this_thread::sleep_for(pause);
  }
}

// Returns true when the time has come, or false as soon as a stop is requested.
inline bool sleep_unless_stopped(const std::stop_token& stop, SteadyTime until) {
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any wake;
  wake.wait_until(lock, stop, until, [] { return false; });
  return !stop.stop_requested();
}

inline bool sleep_unless_stopped(const std::stop_token& stop, SteadyTime::duration pause) {
  return sleep_unless_stopped(stop, SteadyTime::clock::now() + pause);
}

// Returns a thread that repeats the work until it is stopped. The work returns when it is due next.
inline std::jthread repeat_in_background(std::function<SteadyTime(const std::stop_token&)> work) {
  return std::jthread([work = std::move(work)](const std::stop_token& stop) {
    while (!stop.stop_requested()) sleep_unless_stopped(stop, work(stop));
  });
}

}  // namespace quorate
