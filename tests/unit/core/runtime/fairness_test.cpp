#include <doctest/doctest.h>

#include <future>
#include <string>

#include "base/util/waiting.hpp"
#include "core/runtime/contention.hpp"
#include "core/runtime/growing_pool.hpp"
#include "core/runtime/task_end.hpp"

namespace quorate {
namespace {

bool comes_true(const std::function<bool()>& condition) {
  return poll_until(std::chrono::steady_clock::now() + std::chrono::seconds(60),
                    std::chrono::milliseconds(1), condition);
}

TEST_CASE("tenants are served in turn, each up to its limit") {
  TenantQueue<char> queue;
  for (const char item : std::string("abcd")) queue.push(1, item);
  queue.push(2, 'y');
  queue.push(2, 'x', true);
  queue.push(3, 'z');
  queue.remove(3, 'z');
  std::string started;
  while (const auto next = queue.start(3)) started += next->item;
  CHECK(started == "axbyc");
  queue.finish(1);
  CHECK(queue.start(3).value().item == 'd');
  CHECK(queue.empty());
}

TEST_CASE("a tenant has all threads until another one is active, and again afterwards") {
  Contention contention;
  contention.enable();
  contention.note(1);
  contention.note(kNoTenant);
  contention.note(1);
  CHECK(contention.share_of(8) == 8);
  CHECK(comes_true([&] {
    contention.note(2);
    contention.note(1);
    return contention.share_of(8) == 6 && contention.share_of(1) == 1;
  }));
  CHECK(comes_true([&] {
    contention.note(1);
    return contention.share_of(8) == 8;
  }));
}

TEST_CASE("a tenant finds a thread while another has all of its own") {
  GrowingPool pool(
      {.name = "pool", .threads = 2, .spare_threads = 1, .patience = std::chrono::hours(1)});
  std::promise<void> release;
  std::atomic<int> started = 0;
  std::atomic<Tenant> served = kNoTenant;
  const std::shared_future<void> released = release.get_future().share();
  for (int i = 0; i < 10; ++i) {
    pool.post_for(1, [&] {
      ++started;
      released.wait();
    });
  }
  pool.post_for(2, [&] { served = current_tenant; });
  CHECK(comes_true([&] { return served == 2 && started == 2; }));
  release.set_value();
  CHECK(comes_true([&] { return started == 10; }));
  pool.stop();
}

TEST_CASE("long tasks sleep for each other, and only the tenant with the most must end some") {
  TimeSlices slices(1);
  GrowingPool pool({.name = "pool", .most_replaced = 8, .ended_at_once = 1, .slices = &slices});
  std::atomic<bool> is_over = false;
  std::atomic<int> sleeping = 0;
  std::array<std::atomic<int>, 2> ended{};
  const auto endless = [&] {
    while (!is_over && !must_task_end()) {
      ++sleeping;
      share_processor();
      --sleeping;
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
    ++ended.at(current_tenant);
  };
  pool.post_for(0, endless);
  for (int i = 0; i < 6; ++i) pool.post_for(1, endless);
  CHECK(comes_true([&] { return sleeping >= 6; }));
  for (int i = 0; i < 14; ++i) pool.post_for(1, endless);
  CHECK(comes_true([&] { return ended[1] >= 12; }));
  CHECK(ended[0] == 0);
  is_over = true;
  pool.stop();
}

}  // namespace
}  // namespace quorate
