#include "core/runtime/thread_executor.hpp"

#include <doctest/doctest.h>

#include <atomic>
#include <future>
#include <memory>
#include <thread>
#include <vector>

namespace quorate {
namespace {

TEST_CASE("an earlier timer wakes a thread that sleeps until a later one") {
  std::promise<void> fired;
  ThreadExecutor executor("timers");
  executor.post_at(executor.now_us() + 3'600'000'000, [] {});
  std::promise<void> has_looked;
  executor.post([&] { has_looked.set_value(); });
  has_looked.get_future().wait();
  const std::int64_t due_us = executor.now_us() + 2'000;
  executor.post_at(due_us, [&] { fired.set_value(); });
  fired.get_future().wait();
  CHECK(executor.now_us() >= due_us);
  executor.stop();
}

TEST_CASE("a stopped executor drops its timers, and what is posted later") {
  ThreadExecutor executor("stopped");
  const auto runs = std::make_shared<int>(0);
  executor.post_at(executor.now_us() + 3'600'000'000, [runs] { ++*runs; });
  executor.stop();
  executor.post([runs] { ++*runs; });
  CHECK(*runs == 0);
  CHECK(runs.use_count() == 1);
}

TEST_CASE(
    "tasks run one at a time, each once, and in the order in which a thread has posted them") {
  constexpr int kThreads = 4;
  constexpr int kEach = 5'000;
  std::vector<int> next(kThreads);
  int in_order = 0;
  ThreadExecutor executor("shared");
  {
    std::vector<std::jthread> posters;
    posters.reserve(kThreads);
    for (int thread = 0; thread < kThreads; ++thread) {
      posters.emplace_back([&, thread] {
        for (int task = 0; task < kEach; ++task)
          executor.post([&, thread, task] { in_order += next[thread]++ == task ? 1 : 0; });
      });
    }
  }
  std::promise<void> done;
  executor.post([&] { done.set_value(); });
  done.get_future().wait();
  executor.stop();
  CHECK(in_order == kThreads * kEach);
}

}  // namespace
}  // namespace quorate
