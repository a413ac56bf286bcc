// An Executor that runs its tasks one at a time, in order, on the threads of a pool. It has no
// thread of its own, so an idle one costs only its memory.
#pragma once

#include <memory>
#include <optional>

#include "core/runtime/executor.hpp"
#include "core/runtime/thread_effort.hpp"

namespace quorate {

class Strand final : public Executor {
 public:
  struct RunningTask {
    // Each task has another one.
    std::uint64_t number = 0;
    ThreadHandle thread;
  };

  // `timers` must be precise, which a pool need not be. Both must be valid until close().
  Strand(Executor& pool, Executor& timers, Tenant tenant);
  // May be called from one of its own tasks.
  ~Strand() override;
  Strand(const Strand&) = delete;
  Strand& operator=(const Strand&) = delete;

  void post(Task task) override;
  void post_at(std::int64_t when_us, Task task) override;
  std::int64_t now_us() const override { return timers_.now_us(); }
  std::int64_t wall_clock_us() const override { return timers_.wall_clock_us(); }
  std::uint64_t random() override { return timers_.random(); }

  // Whether a task waits for its turn. Timers count once they are due.
  bool has_tasks() const;
  std::optional<RunningTask> running_task() const;
  // Starts no more tasks. One that is running still finishes.
  void close();

 private:
  class Queue;

  Executor& timers_;
  const std::shared_ptr<Queue> queue_;
};

}  // namespace quorate
