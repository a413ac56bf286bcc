// A thread as the core sees it: a task queue, a clock and a source of randomness. In production it
// is a real thread (thread_executor.hpp), in the simulator a seeded scheduler; the core cannot tell
// the difference.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <utility>

#include "base/util/tenant.hpp"

namespace quorate {

using Task = std::move_only_function<void()>;

class Executor {
 public:
  virtual ~Executor() = default;

  // Runs the task later, after those posted before it. (An executor with several threads only
  // starts them in that order.) May be called from any thread; never blocks and never runs the task
  // inside the call. A task must not throw.
  virtual void post(Task task) = 0;
  // Like post(), for one database. A pool serves databases in turn, so the order holds only among
  // the tasks of the same one.
  virtual void post_for(Tenant /*tenant*/, Task task) { post(std::move(task)); }
  // Like post(), but runs the task no earlier than `when_us` on the clock of now_us().
  virtual void post_at(std::int64_t when_us, Task task) = 0;

  // Monotonic clock.
  virtual std::int64_t now_us() const = 0;
  // Unix time; may jump.
  virtual std::int64_t wall_clock_us() const = 0;
  virtual std::uint64_t random() = 0;
};

// Conversions between the coordinator's deadlines, which are steady_clock time points, and the
// core's microseconds of the same clock.
inline std::int64_t to_us(std::chrono::steady_clock::time_point time) {
  return std::chrono::duration_cast<std::chrono::microseconds>(time.time_since_epoch()).count();
}
inline std::int64_t to_us(std::chrono::microseconds duration) {
  return duration.count();
}
inline std::chrono::steady_clock::time_point deadline_at(std::int64_t time_us) {
  return std::chrono::steady_clock::time_point(std::chrono::microseconds(time_us));
}

}  // namespace quorate
