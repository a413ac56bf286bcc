// The production Executor: one or more threads that share a queue.
#pragma once

#include <condition_variable>
#include <deque>
#include <limits>
#include <memory>
#include <mutex>
#include <queue>
#include <string>
#include <thread>
#include <vector>

#include "core/runtime/process_executor.hpp"

namespace quorate {

class ThreadExecutor final : public ProcessExecutor {
 public:
  // `name` (at most 15 characters) is shown for the threads by tools such as top.
  explicit ThreadExecutor(const std::string& name, std::size_t threads = 1);
  // Calls stop().
  ~ThreadExecutor() override;

  void post(Task task) override;
  void post_at(std::int64_t when_us, Task task) override;

  // Finishes the running tasks, drops the waiting ones, and joins the threads. Must not be called
  // from one of its own tasks. Idempotent.
  void stop();

 private:
  static constexpr std::int64_t kForever = std::numeric_limits<std::int64_t>::max();

  struct Timer {
    std::int64_t when_us;
    std::uint64_t sequence;
    std::shared_ptr<Task> task;
    bool operator>(const Timer& other) const {
      return std::tie(when_us, sequence) > std::tie(other.when_us, other.sequence);
    }
  };

  void run();
  // Returns false if no task is due.
  bool take(Task& task);
  // Returns false once stopped.
  bool next(std::unique_lock<std::mutex>& lock, Task& task);
  bool has_earlier_timer() const;

  // Guards all members below except threads_.
  std::mutex mutex_;
  std::condition_variable wake_;
  std::deque<Task> tasks_;
  std::priority_queue<Timer, std::vector<Timer>, std::greater<>> timers_;
  std::uint64_t timer_sequence_ = 0;
  std::size_t waiting_ = 0;
  // Wake-up time of the only thread, while it waits.
  std::int64_t sleeps_until_us_ = kForever;
  bool stopped_ = false;

  std::vector<std::thread> threads_;
};

}  // namespace quorate
