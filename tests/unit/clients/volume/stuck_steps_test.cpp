#include "clients/volume/link/stuck_steps.hpp"

#include <doctest/doctest.h>

namespace quorate::volume {
namespace {

TEST_CASE("stuck attempts count once each, until as large a step gets through or all are excused") {
  StuckSteps steps;
  const auto at = [](int second) { return SteadyTime(std::chrono::seconds(second)); };
  const auto count_after = [&](std::size_t bytes, int began, int ended, bool is_stuck) {
    steps.note({.bytes = bytes, .began = at(began), .ended = at(ended), .is_stuck = is_stuck});
    return steps.count();
  };
  CHECK(count_after(9'000, 1, 4, true) == 1);
  CHECK(count_after(9'000, 2, 5, true) == 1);
  CHECK(count_after(50, 5, 5, false) == 1);
  CHECK(count_after(9'000, 4, 9, true) == 2);
  CHECK(count_after(9'000, 9, 10, false) == 0);
  steps.excuse(at(12));
  CHECK(count_after(9'000, 11, 14, true) == 0);
}

}  // namespace
}  // namespace quorate::volume
