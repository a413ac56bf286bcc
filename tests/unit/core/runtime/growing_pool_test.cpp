#include "core/runtime/growing_pool.hpp"

#include <doctest/doctest.h>

#include <atomic>
#include <future>
#include <memory>
#include <thread>
#include <vector>

#include "base/util/waiting.hpp"
#include "core/runtime/task_end.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kPoolTimeout{20};

TEST_CASE("tasks that do not end leave the pool its threads") {
  GrowingPool pool({.name = "pool", .threads = 2});
  std::promise<void> release;
  const std::shared_future<void> released = release.get_future().share();
  std::atomic<int> ended = 0;
  for (int i = 0; i < 20; ++i) {
    pool.post([released, &ended] {
      released.wait();
      ++ended;
    });
  }
  std::promise<int> done;
  pool.post([&] { done.set_value(ended); });
  std::future<int> result = done.get_future();
  const bool is_done = result.wait_for(kPoolTimeout) == std::future_status::ready;
  CHECK(is_done);
  if (is_done) CHECK(result.get() == 0);
  release.set_value();
  pool.stop();
  CHECK(ended == 20);
}

TEST_CASE("a task does not wait for one that was posted right before it to an idle thread") {
  for (int i = 0; i < 100; ++i) {
    GrowingPool pool({.name = "pool"});
    std::promise<void> release;
    const std::shared_future<void> released = release.get_future().share();
    std::promise<void> first;
    std::promise<void> done;
    pool.post([&] { first.set_value(); });
    first.get_future().wait();
    // By now, the thread is usually idle.
    std::this_thread::sleep_for(std::chrono::microseconds(100));
    pool.post([released] { released.wait(); });
    pool.post([&] { done.set_value(); });
    const bool is_done = done.get_future().wait_for(kPoolTimeout) == std::future_status::ready;
    release.set_value();
    pool.stop();
    REQUIRE(is_done);
  }
}

TEST_CASE("when too many tasks take long, those that have run for longest are asked to end") {
  GrowingPool pool({.name = "pool", .threads = 2});
  std::atomic<bool> is_over = false;
  std::atomic<int> ended = 0;
  for (int i = 0; i < 200; ++i) {
    pool.post([&] {
      while (!is_over && !must_task_end())
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
      ++ended;
    });
  }
  std::promise<int> done;
  pool.post([&] { done.set_value(ended); });
  std::future<int> result = done.get_future();
  const bool is_done = result.wait_for(kPoolTimeout) == std::future_status::ready;
  CHECK(is_done);
  // All had started by then, and the pool keeps at most 64 of them beside its threads.
  const int ended_by_then = is_done ? result.get() : 0;
  CHECK(ended_by_then >= 200 - 64 - 2);
  CHECK(ended_by_then < 200);
  is_over = true;
  pool.stop();
}

TEST_CASE("the pool runs each task once, and knows the time") {
  GrowingPool pool({.name = "pool", .threads = 2});
  std::atomic<int> runs = 0;
  std::promise<void> all;
  for (int i = 0; i < 1'000; ++i) {
    pool.post([&] {
      if (++runs == 1'000) all.set_value();
    });
  }
  REQUIRE(all.get_future().wait_for(kPoolTimeout) == std::future_status::ready);
  std::promise<std::int64_t> timer;
  const std::int64_t when = pool.now_us() + 30'000;
  pool.post_at(when, [&] { timer.set_value(pool.now_us()); });
  std::future<std::int64_t> fired = timer.get_future();
  REQUIRE(fired.wait_for(kPoolTimeout) == std::future_status::ready);
  CHECK(fired.get() >= when);
  pool.stop();
  CHECK(runs == 1'000);
}

TEST_CASE("a pool that stops finishes the running task, and drops all others") {
  GrowingPool pool({.name = "pool", .patience = std::chrono::hours(1)});
  const auto drops_new_tasks = [&pool] {
    const auto held = std::make_shared<int>();
    pool.post([held] {});
    return held.use_count() == 1;
  };
  std::promise<void> started;
  bool has_seen_stop = false;
  pool.post([&] {
    started.set_value();
    has_seen_stop = poll_until(SteadyTime::clock::now() + kPoolTimeout,
                               std::chrono::milliseconds(1), drops_new_tasks);
  });
  REQUIRE(started.get_future().wait_for(kPoolTimeout) == std::future_status::ready);
  const auto runs = std::make_shared<int>(0);
  pool.post([runs] { ++*runs; });
  pool.post_at(pool.now_us() + to_us(std::chrono::hours(1)), [runs] { ++*runs; });
  pool.stop();
  CHECK(has_seen_stop);
  CHECK(*runs == 0);
  CHECK(runs.use_count() == 1);
}

}  // namespace
}  // namespace quorate
