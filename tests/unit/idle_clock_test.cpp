#include "tests/idle_clock.hpp"

#include <doctest/doctest.h>

#include <condition_variable>
#include <mutex>

namespace quorate::testing {
namespace {

TEST_CASE_FIXTURE(IdleClock, "a time limit passes only after the work of another thread") {
  constexpr std::chrono::milliseconds limit{30};
  const auto work_ends = std::chrono::system_clock::now() + 5 * limit;
  const std::jthread worker([work_ends] {
    while (std::chrono::system_clock::now() < work_ends) std::this_thread::yield();
  });
  const auto deadline = std::chrono::steady_clock::now() + limit;
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable never;
  never.wait_until(lock, deadline, [] { return false; });
  CHECK((std::chrono::system_clock::now() >= work_ends));
  CHECK((std::chrono::steady_clock::now() >= deadline));
}

}  // namespace
}  // namespace quorate::testing
