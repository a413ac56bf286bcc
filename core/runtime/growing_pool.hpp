// The Executor for tasks that may take long, such as queries. A few threads serve the tenants in
// turn. If one of them has been busy with a task for a while and other tasks are waiting, a new
// thread takes its place. So even many long tasks, or one that cannot be interrupted, delay short
// ones only for that time. A replaced thread exits after its task. If there are too many of them,
// the tenant with the most is asked to end those that have run for longest (task_end.hpp).
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <list>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "core/runtime/process_executor.hpp"
#include "core/runtime/tenant_queue.hpp"
#include "core/runtime/time_slices.hpp"

namespace quorate {

class GrowingPool final : public ProcessExecutor {
 public:
  struct Options {
    // What tools such as top show for the threads; at most 15 characters.
    std::string name;
    // One tenant gets its Contention::share_of() these.
    std::size_t threads = 1;
    // Further threads, so that a tenant finds one free while another has all that it may.
    std::size_t spare_threads = 0;
    // A thread whose task takes longer is replaced.
    std::chrono::microseconds patience{20'000};
    // Replaced threads that may still be running.
    std::size_t most_replaced = 64;
    // Tasks that are asked to end at the same time, and then those after them.
    std::size_t ended_at_once = 4;
    // Null: long tasks never pause for each other.
    TimeSlices* slices = nullptr;
  };

  explicit GrowingPool(Options options);
  // Calls stop().
  ~GrowingPool() override;

  void post(Task task) override { post_for(kNoTenant, std::move(task)); }
  void post_for(Tenant tenant, Task task) override;
  void post_at(std::int64_t when_us, Task task) override;

  // Finishes the running tasks, drops the waiting ones, and joins the threads. Must not be called
  // from one of its own tasks. Idempotent.
  void stop();

 private:
  struct Worker {
    std::thread thread;
    std::optional<TimeSlices::Runner> runner;
    Tenant tenant = kNoTenant;
    // 0 while it waits for a task.
    std::int64_t busy_since_us = 0;
    bool is_replaced = false;
    // Asks its task to end.
    std::atomic<bool> must_end = false;
    bool has_ended = false;
  };

  void add_worker();
  void run(Worker& self);
  void supervise();
  void replace_busy_workers();
  void end_long_tasks();
  void post_due_timers();

  const Options options_;
  // Guards everything below.
  std::mutex mutex_;
  // Wakes the workers.
  std::condition_variable wake_;
  // Wakes the supervisor.
  std::condition_variable look_;
  TenantQueue<Task> tasks_;
  std::multimap<std::int64_t, Task> timers_;
  std::list<Worker> workers_;
  std::size_t idle_ = 0;
  std::size_t replaced_ = 0;
  // The supervisor will look without being notified.
  bool is_watching_ = false;
  bool stopped_ = false;
  std::thread supervisor_;
};

}  // namespace quorate
