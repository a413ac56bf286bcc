// Runs code that blocks, unchanged, under the seeded scheduler. This program replaces the system's
// clocks, threads, condition variables, sleeps and random numbers: each thread is a fiber, which
// runs until it waits. So it can run only one seed, and never cleans up.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <string>

#include "tests/sim/scheduler.hpp"

namespace quorate::mount_sim {

// In microseconds.
inline constexpr std::int64_t kMs = 1'000;
inline constexpr std::int64_t kSecond = 1'000'000;

// Until this is called, the clocks are the real ones.
void begin_simulation(std::uint64_t seed, bool is_verbose);
sim::Scheduler& scheduler();
inline sim::Random& random() {
  return scheduler().random;
}
inline std::int64_t now_us() {
  return scheduler().now_us();
}
void sleep_us(std::int64_t time_us);
// Returns false if the condition has not come true in time.
bool poll_until(const std::function<bool()>& condition, std::int64_t limit_us);

// Differs for each thread, unlike std::this_thread::get_id().
const void* running_thread();

void trace(const std::string& text);
// Ends the program with the exit code 1.
[[noreturn]] void violate(const std::string& what);

// A thread belongs to the process of the one that has started it. A process is never destroyed.
class Process {
 public:
  Process();
  virtual ~Process() = default;

  static Process& current();
  void spawn(std::function<void()> work);
  // Does the work on the calling thread, as if that were one of this process for so long.
  void serve(const std::function<void()>& work);
  void pause(std::int64_t time_us) { executor_.block_until(now_us() + time_us); }
  // From now on, its threads wait for ever in each write to a file.
  void hang_disk() { has_hanging_disk_ = true; }
  bool has_hanging_disk() const { return has_hanging_disk_; }
  // Its threads never run again, and unwind nothing.
  void kill() { is_alive_ = false; }
  bool is_alive() const { return is_alive_; }
  Executor& executor() { return executor_; }

 private:
  sim::SimExecutor executor_;
  bool is_alive_ = true;
  bool has_hanging_disk_ = false;
};

// A value that a thread waits for. Only the first one counts.
template <typename T>
class Awaited {
 public:
  void set(T value) {
    if (!value_) value_ = std::move(value);
    is_set_.notify_all();
  }
  std::optional<T> wait(std::int64_t limit_us) {
    std::unique_lock lock(mutex_);
    is_set_.wait_for(lock, std::chrono::microseconds(limit_us), [this] { return !!value_; });
    return value_;
  }

 private:
  std::mutex mutex_;
  std::condition_variable is_set_;
  std::optional<T> value_;
};

}  // namespace quorate::mount_sim
