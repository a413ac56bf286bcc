#include "core/runtime/growing_pool.hpp"

#include <pthread.h>

#include <algorithm>
#include <utility>

#include "core/runtime/contention.hpp"
#include "core/runtime/task_end.hpp"

namespace quorate {

GrowingPool::GrowingPool(Options options) : options_(std::move(options)) {
  const std::lock_guard lock(mutex_);
  for (std::size_t i = 0; i < options_.threads + options_.spare_threads; ++i) add_worker();
  supervisor_ = std::thread([this] { supervise(); });
}

GrowingPool::~GrowingPool() {
  stop();
}

void GrowingPool::post_for(Tenant tenant, Task task) {
  bool may_start = false;
  bool needs_look = false;
  {
    const std::lock_guard lock(mutex_);
    if (stopped_) return;
    may_start =
        tasks_.push(tenant, std::move(task)) <= process_contention.share_of(options_.threads);
    // An idle thread that is about to take an earlier task still counts as idle.
    needs_look = (!may_start || tasks_.size() > idle_) && !std::exchange(is_watching_, true);
  }
  if (may_start) wake_.notify_one();
  if (needs_look) look_.notify_one();
}

void GrowingPool::post_at(std::int64_t when_us, Task task) {
  {
    const std::lock_guard lock(mutex_);
    if (stopped_) return;
    timers_.emplace(when_us, std::move(task));
    is_watching_ = true;
  }
  look_.notify_one();
}

void GrowingPool::stop() {
  {
    const std::lock_guard lock(mutex_);
    stopped_ = true;
  }
  wake_.notify_all();
  look_.notify_all();
  if (supervisor_.joinable()) supervisor_.join();
  // No workers are added from here on.
  for (Worker& worker : workers_) {
    if (worker.thread.joinable()) worker.thread.join();
  }
  // Destroying a dropped task may post another one, so that must happen outside the lock.
  TenantQueue<Task> dropped;
  std::multimap<std::int64_t, Task> dropped_timers;
  {
    const std::lock_guard lock(mutex_);
    std::swap(dropped, tasks_);
    dropped_timers.swap(timers_);
  }
}

void GrowingPool::add_worker() {
  Worker& worker = workers_.emplace_back();
  if (options_.slices != nullptr) worker.runner.emplace(*options_.slices);
  worker.thread = std::thread([this, &worker] { run(worker); });
  pthread_setname_np(worker.thread.native_handle(), options_.name.substr(0, 15).c_str());
}

void GrowingPool::run(Worker& self) {
  std::unique_lock lock(mutex_);
  task_end = &self.must_end;
  while (!stopped_ && !self.is_replaced) {
    auto next = tasks_.start(process_contention.share_of(options_.threads));
    if (!next) {
      ++idle_;
      wake_.wait(lock);
      --idle_;
      continue;
    }
    self.tenant = next->tenant;
    self.busy_since_us = now_us();
    lock.unlock();
    const TenantScope scope(self.tenant);
    if (self.runner) self.runner->begin(self.tenant, deadline_at(self.busy_since_us));
    next->item();
    if (self.runner) self.runner->end();
    next.reset();
    lock.lock();
    if (!self.is_replaced) tasks_.finish(self.tenant);
    self.busy_since_us = 0;
  }
  self.has_ended = true;
  if (self.is_replaced) --replaced_;
}

// Sleeps until a task finds no idle thread, then checks every few milliseconds while tasks are
// waiting.
void GrowingPool::supervise() {
  std::unique_lock lock(mutex_);
  while (!stopped_) {
    is_watching_ = !tasks_.empty() || !timers_.empty();
    if (!is_watching_) look_.wait(lock);
    is_watching_ = true;
    if (!stopped_) look_.wait_until(lock, deadline_at(now_us() + to_us(options_.patience) / 2));
    post_due_timers();
    replace_busy_workers();
    // A tenant's share grows when contention ends.
    if (!tasks_.empty()) wake_.notify_one();
  }
}

void GrowingPool::post_due_timers() {
  while (!timers_.empty() && timers_.begin()->first <= now_us()) {
    tasks_.push(kNoTenant, std::move(timers_.begin()->second));
    timers_.erase(timers_.begin());
    wake_.notify_one();
  }
}

// Ends only a few tasks at a time, so that no more are lost than necessary. Threads that were
// replaced first come first in the list.
void GrowingPool::end_long_tasks() {
  std::map<Tenant, std::size_t> counts;
  std::size_t most = 0;
  for (const Worker& worker : workers_) {
    if (worker.is_replaced) most = std::max(most, ++counts[worker.tenant]);
  }
  std::size_t left = options_.ended_at_once;
  for (Worker& worker : workers_) {
    if (left == 0 || !worker.is_replaced || counts[worker.tenant] != most) continue;
    if (!worker.must_end.exchange(true)) --left;
    if (worker.runner) worker.runner->exempt();
  }
}

void GrowingPool::replace_busy_workers() {
  std::erase_if(workers_, [](Worker& worker) {
    if (worker.has_ended) worker.thread.join();
    return worker.has_ended;
  });
  if (tasks_.empty()) return;
  const std::int64_t long_ago = now_us() - to_us(options_.patience);
  std::size_t missing = 0;
  for (Worker& worker : workers_) {
    if (worker.is_replaced || worker.busy_since_us == 0 || worker.busy_since_us > long_ago)
      continue;
    if (replaced_ == options_.most_replaced) {
      end_long_tasks();
      break;
    }
    worker.is_replaced = true;
    ++replaced_;
    ++missing;
    tasks_.finish(worker.tenant);
  }
  for (; missing != 0; --missing) add_worker();
}

}  // namespace quorate
