// Lets long tasks share the processor: one runs on each core, and the others sleep until it is
// their tenant's turn. So hundreds of them leave the process's other threads as much time as a few
// would. Unlike a lower priority, this gives nothing away to other processes.
//
// Thread-safe.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <vector>

#include "core/runtime/tenant_queue.hpp"

namespace quorate {

class TimeSlices {
 public:
  using Clock = std::chrono::steady_clock;

  // Takes part for one thread, which alone may call it unless noted otherwise.
  class Runner {
   public:
    explicit Runner(TimeSlices& slices) : slices_(slices) {}

    // These enclose a task, which may call share_processor().
    void begin(Tenant tenant, Clock::time_point now);
    void end();
    // [any] The thread never waits again, because its last task has to end.
    void exempt();
    // See share_processor().
    void share();

   private:
    friend class TimeSlices;

    bool has_read_disk();

    TimeSlices& slices_;
    Tenant tenant_ = kNoTenant;
    Clock::time_point began_;
    Clock::time_point slice_ends_;
    bool is_long_ = false;
    std::int64_t blocks_read_ = 0;
    // The rest is guarded by the mutex of `slices_`.
    std::condition_variable wake_;
    Clock::time_point granted_;
    bool is_waiting_ = false;
    bool is_exempt_ = false;
  };

  explicit TimeSlices(std::size_t cores) : cores_(cores) {}

 private:
  // Both require the mutex.
  void release(Runner& runner);
  void grant();

  const std::size_t cores_;
  // Guards the members below.
  std::mutex mutex_;
  TenantQueue<Runner*> queue_;
  std::vector<Runner*> running_;
};

// Those of the cores that this process may use.
TimeSlices& process_time_slices();

// Blocks while it is the turn of other long tasks, for a few milliseconds for each of them. A task
// calls this every few milliseconds, and holds no lock then. Does nothing outside a Runner's task.
void share_processor();

}  // namespace quorate
