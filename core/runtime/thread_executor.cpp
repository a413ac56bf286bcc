#include "core/runtime/thread_executor.hpp"

#include <pthread.h>

#include <memory>
#include <tuple>
#include <utility>

namespace quorate {

ThreadExecutor::ThreadExecutor(const std::string& name, std::size_t threads) {
  for (std::size_t i = 0; i < threads; ++i) {
    threads_.emplace_back([this] { run(); });
    pthread_setname_np(threads_.back().native_handle(), name.substr(0, 15).c_str());
  }
}

ThreadExecutor::~ThreadExecutor() {
  stop();
}

void ThreadExecutor::post(Task task) {
  {
    const std::lock_guard lock(mutex_);
    if (stopped_) return;
    tasks_.push_back(std::move(task));
    // A busy thread looks at the queue again before it waits.
    if (waiting_ == 0) return;
  }
  wake_.notify_one();
}

void ThreadExecutor::post_at(std::int64_t when_us, Task task) {
  {
    const std::lock_guard lock(mutex_);
    if (stopped_) return;
    timers_.push({when_us, timer_sequence_++, std::make_shared<Task>(std::move(task))});
    if (!has_earlier_timer()) return;
  }
  wake_.notify_one();
}

void ThreadExecutor::stop() {
  {
    const std::lock_guard lock(mutex_);
    stopped_ = true;
    wake_.notify_all();
  }
  for (std::thread& thread : threads_) {
    if (thread.joinable()) thread.join();
  }
  // Destroying a dropped task may post another one, so this happens outside the lock.
  std::deque<Task> dropped;
  decltype(timers_) dropped_timers;
  {
    const std::lock_guard lock(mutex_);
    dropped.swap(tasks_);
    dropped_timers.swap(timers_);
  }
}

void ThreadExecutor::run() {
  std::unique_lock lock(mutex_);
  Task task;
  while (next(lock, task)) {
    lock.unlock();
    task();
    task = nullptr;
    lock.lock();
  }
}

bool ThreadExecutor::take(Task& task) {
  if (!timers_.empty() && timers_.top().when_us <= now_us()) {
    task = std::move(*timers_.top().task);
    timers_.pop();
    return true;
  }
  if (tasks_.empty()) return false;
  task = std::move(tasks_.front());
  tasks_.pop_front();
  return true;
}

bool ThreadExecutor::next(std::unique_lock<std::mutex>& lock, Task& task) {
  while (!stopped_) {
    if (take(task)) return true;
    ++waiting_;
    sleeps_until_us_ = timers_.empty() ? kForever : timers_.top().when_us;
    if (sleeps_until_us_ == kForever) {
      wake_.wait(lock);
    } else {
      wake_.wait_until(lock, deadline_at(sleeps_until_us_));
    }
    --waiting_;
  }
  return false;
}

// Returns true if the next timer is due before the sleeping thread wakes up. With several threads
// their wake-up times are not known, so any timer counts.
bool ThreadExecutor::has_earlier_timer() const {
  if (waiting_ == 0 || timers_.empty()) return false;
  return threads_.size() > 1 || timers_.top().when_us < sleeps_until_us_;
}

}  // namespace quorate
