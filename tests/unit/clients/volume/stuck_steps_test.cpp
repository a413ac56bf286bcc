#include "clients/volume/link/stuck_steps.hpp"

#include <doctest/doctest.h>

namespace quorate::volume {
namespace {

TEST_CASE("stuck attempts count once each, until the largest gets through or all are excused") {
  StuckSteps steps;
  const auto at = [](int second) { return SteadyTime(std::chrono::seconds(second)); };
  steps.note_stuck(900, at(1), at(4));
  steps.note_stuck(9'000, at(2), at(5));
  CHECK(steps.count() == 1);
  steps.note_stuck(900, at(4), at(9));
  steps.note_progress(900);
  CHECK(steps.count() == 2);
  steps.note_progress(9'000);
  CHECK(steps.count() == 0);
  steps.excuse(at(12));
  steps.note_stuck(9'000, at(11), at(14));
  CHECK(steps.count() == 0);
}

}  // namespace
}  // namespace quorate::volume
