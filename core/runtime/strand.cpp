#include "core/runtime/strand.hpp"

#include <atomic>
#include <deque>
#include <mutex>
#include <utility>

#include "core/runtime/task_end.hpp"

namespace quorate {

// Shared with the pool and the timers, which may outlive the strand.
class Strand::Queue : public std::enable_shared_from_this<Queue> {
 public:
  Queue(Executor& pool, Tenant tenant) : pool_(pool), tenant_(tenant) {}

  void add(Task task) {
    {
      const std::lock_guard lock(mutex_);
      if (is_closed_) return;
      tasks_.push_back(std::move(task));
      if (std::exchange(is_scheduled_, true)) return;
    }
    schedule();
  }

  bool is_empty() const {
    const std::lock_guard lock(mutex_);
    return tasks_.empty();
  }

  std::optional<RunningTask> running_task() const {
    const std::lock_guard lock(mutex_);
    return running_;
  }

  bool is_closed() const { return is_closed_; }
  void close() { is_closed_ = true; }

  // Destroying a task may post another one, so the caller does that without the lock.
  std::deque<Task> take_all() {
    const std::lock_guard lock(mutex_);
    return std::exchange(tasks_, {});
  }

 private:
  // After so many tasks, other strands get the thread.
  static constexpr int kTasksInTurn = 8;

  void schedule() {
    pool_.post_for(tenant_, [self = shared_from_this()] { self->run(); });
  }

  void run() {
    const TaskRunsToEnd unhurried;
    const TenantScope scope(tenant_);
    for (int ran = 0;; ++ran) {
      Task task;
      {
        const std::lock_guard lock(mutex_);
        running_.reset();
        is_scheduled_ = !tasks_.empty() && !is_closed_;
        if (!is_scheduled_) return;
        if (ran == kTasksInTurn) break;
        task = std::move(tasks_.front());
        tasks_.pop_front();
        running_ = {.number = ++begun_, .thread = ThreadHandle::current()};
      }
      task();
    }
    schedule();
  }

  Executor& pool_;
  const Tenant tenant_;
  std::atomic<bool> is_closed_ = false;
  // Guards the members below.
  mutable std::mutex mutex_;
  std::deque<Task> tasks_;
  // The pool has a task that will call run(), or is in it.
  bool is_scheduled_ = false;
  std::uint64_t begun_ = 0;
  std::optional<RunningTask> running_;
};

Strand::Strand(Executor& pool, Executor& timers, Tenant tenant)
    : timers_(timers), queue_(std::make_shared<Queue>(pool, tenant)) {}

Strand::~Strand() {
  close();
  queue_->take_all();
}

void Strand::post(Task task) {
  queue_->add(std::move(task));
}

void Strand::post_at(std::int64_t when_us, Task task) {
  if (queue_->is_closed()) return;
  timers_.post_at(when_us, [queue = std::weak_ptr(queue_), task = std::move(task)]() mutable {
    if (const auto alive = queue.lock()) alive->add(std::move(task));
  });
}

bool Strand::has_tasks() const {
  return !queue_->is_empty();
}

std::optional<Strand::RunningTask> Strand::running_task() const {
  return queue_->running_task();
}

void Strand::close() {
  queue_->close();
}

}  // namespace quorate
