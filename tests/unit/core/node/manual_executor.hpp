// An executor for tests that decide when tasks run.
#pragma once

#include <deque>
#include <memory>
#include <utility>

#include "core/runtime/executor.hpp"

namespace quorate {

// Runs tasks only when a test calls it. Tasks posted for later run in run_later(), whatever their
// time.
class ManualExecutor final : public Executor {
 public:
  void post(Task task) override { tasks_.push_back(std::move(task)); }
  void post_at(std::int64_t, Task task) override { later_.push_back(std::move(task)); }
  std::int64_t now_us() const override { return time_us; }
  std::int64_t wall_clock_us() const override { return 1; }
  std::uint64_t random() override { return 1; }

  bool run_one() {
    if (tasks_.empty()) return false;
    // On the heap, so that AddressSanitizer detects uses after the task has finished.
    const auto task = std::make_unique<Task>(std::move(tasks_.front()));
    tasks_.pop_front();
    (*task)();
    return true;
  }
  void run() {
    while (run_one()) {
    }
  }
  void run_later() {
    for (Task& task : std::exchange(later_, {})) tasks_.push_back(std::move(task));
    run();
  }
  // Drops the tasks, like an executor that has been stopped.
  void drop() { std::exchange(tasks_, {}); }

  std::int64_t time_us = 1;

 private:
  std::deque<Task> tasks_;
  std::deque<Task> later_;
};

}  // namespace quorate
