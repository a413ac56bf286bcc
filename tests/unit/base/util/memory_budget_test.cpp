#include "base/util/memory_budget.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <utility>

namespace quorate {
namespace {

constexpr std::size_t kBytes = 1024UL * 1024;

TEST_CASE(
    "shares take of a budget what they hold, and give it back when they are moved, shrunk or "
    "destroyed") {
  MemoryBudget budget(kBytes);
  {
    MemoryShare first(budget);
    CHECK(first.grow_to(700'000));
    MemoryShare second(budget);
    CHECK_FALSE(second.grow_to(700'000));
    // Small amounts do not count against the budget.
    CHECK(second.grow_to(1'000));
    MemoryShare moved = std::move(first);
    CHECK_FALSE(second.grow_to(700'000));
    // A copy holds no memory.
    const MemoryShare copied = moved;
    moved.shrink_to(200'000);
    CHECK(second.grow_to(700'000));
    moved = MemoryShare(budget);
  }
  CHECK(budget.take(kBytes));
}

TEST_CASE("a budget remembers for a while that it was short") {
  MemoryBudget budget(kBytes);
  CHECK_FALSE(budget.was_short(std::chrono::hours(1)));
  CHECK(budget.take(kBytes));
  CHECK_FALSE(budget.was_short(std::chrono::hours(1)));
  CHECK_FALSE(budget.take(1));
  CHECK(budget.was_short(std::chrono::hours(1)));
  CHECK_FALSE(budget.was_short(std::chrono::milliseconds(-1)));
}

TEST_CASE("a limit that is changed while something is held holds for what comes next") {
  MemoryBudget budget(kBytes);
  CHECK(budget.take(kBytes));
  budget.set_limit(2 * kBytes);
  CHECK(budget.take(kBytes));
  CHECK_FALSE(budget.take(1));
}

}  // namespace
}  // namespace quorate
