#include "core/lanes/task_watch.hpp"

#include <doctest/doctest.h>

#include <future>
#include <semaphore>

#include "base/files/file.hpp"
#include "core/runtime/thread_executor.hpp"

namespace quorate {
namespace {

// Runs one long task, which does a step of work whenever it is told to. The watch's time is made
// up.
class WatchedTask {
 public:
  explicit WatchedTask(std::function<void()> step) {
    strand_.post([this, step = std::move(step)] {
      for (done_.release(); told_.acquire(), !must_end_; done_.release()) step();
    });
    done_.acquire();
  }
  ~WatchedTask() {
    end();
    thread_.stop();
  }

  void end() {
    if (must_end_.exchange(true)) return;
    told_.release();
    std::promise<void> next;
    // Not on the strand, where it would be a further task that may not have ended yet.
    thread_.post([&] { next.set_value(); });
    next.get_future().wait();
  }

  bool stalls_within(int seconds) {
    bool has_stalled = false;
    for (int second = 0; second < seconds; ++second) {
      if (!must_end_) {
        told_.release();
        done_.acquire();
      }
      for (int check = 0; check < 10; ++check) has_stalled |= watch_.check(now_us_ += 100'000);
    }
    return has_stalled;
  }

 private:
  std::counting_semaphore<> told_{0};
  std::counting_semaphore<> done_{0};
  std::atomic<bool> must_end_ = false;
  ThreadExecutor thread_{"watched"};
  Strand strand_{thread_, thread_, kNoTenant};
  TaskWatch watch_{strand_};
  std::int64_t now_us_ = 0;
};

TEST_CASE("a task that only waits is stalled, until it ends") {
  WatchedTask task([] {});
  CHECK_FALSE(task.stalls_within(4));
  CHECK(task.stalls_within(2));
  task.end();
  CHECK_FALSE(task.stalls_within(10));
}

TEST_CASE("a task that computes is not stalled") {
  WatchedTask task([] {
    const ThreadHandle self = ThreadHandle::current();
    for (const std::int64_t end_us = self.effort().cpu_us + 25'000; self.effort().cpu_us < end_us;)
      continue;
  });
  CHECK_FALSE(task.stalls_within(8));
}

TEST_CASE("a task that writes a byte now and then is not stalled") {
  const File sink("/dev/null", O_WRONLY);
  WatchedTask task([&] { CHECK(::write(sink.descriptor(), "x", 1) == 1); });
  CHECK_FALSE(task.stalls_within(60));
}

}  // namespace
}  // namespace quorate
