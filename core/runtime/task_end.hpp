// Lets a thread pool ask a running task to end, because other tasks need its thread.
#pragma once

#include <atomic>
#include <utility>

namespace quorate {

// The flag that this thread's pool sets; null if the pool never asks tasks to end.
inline thread_local const std::atomic<bool>* task_end = nullptr;

inline bool must_task_end() {
  return task_end != nullptr && task_end->load(std::memory_order_relaxed);
}

// While it exists, the running task ignores that.
class TaskRunsToEnd {
 public:
  TaskRunsToEnd() : ignored_(std::exchange(task_end, nullptr)) {}
  ~TaskRunsToEnd() { task_end = ignored_; }
  TaskRunsToEnd(const TaskRunsToEnd&) = delete;
  TaskRunsToEnd& operator=(const TaskRunsToEnd&) = delete;

 private:
  const std::atomic<bool>* ignored_;
};

}  // namespace quorate
