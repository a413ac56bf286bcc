// The two loops of the cluster's clients.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>
#include <utility>

namespace quorate {

using SteadyTime = std::chrono::steady_clock::time_point;

// Returns the Result of the first attempt that succeeds, or else of the last. Blocks. `may_retry`
// gets the error of each attempt that fails before the deadline.
template <typename Attempt, typename MayRetry>
auto retry_until(SteadyTime deadline, std::chrono::milliseconds pause, const Attempt& attempt,
                 const MayRetry& may_retry) {
  while (true) {
    auto result = attempt();
    if (result || SteadyTime::clock::now() >= deadline || !may_retry(result.error())) return result;
    std::this_thread::sleep_for(pause);
  }
}

// Returns a thread that repeats the work until it is stopped. The work returns when it is due next.
inline std::jthread repeat_in_background(std::function<SteadyTime(const std::stop_token&)> work) {
  return std::jthread([work = std::move(work)](const std::stop_token& stop) {
    std::mutex mutex;
    std::condition_variable_any pause;
    while (!stop.stop_requested()) {
      const SteadyTime due = work(stop);
      std::unique_lock lock(mutex);
      pause.wait_until(lock, stop, due, [] { return false; });
    }
  });
}

}  // namespace quorate
