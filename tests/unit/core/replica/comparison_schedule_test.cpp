#include "core/replica/comparison_schedule.hpp"

#include <doctest/doctest.h>

#include "tests/unit/core/node/node_pair.hpp"

namespace quorate {
namespace {

constexpr std::int64_t kScheduleHourUs = 3'600'000'000;

class ScheduleClock final : public Executor {
 public:
  void post(Task) override {}
  void post_at(std::int64_t, Task) override {}
  std::int64_t now_us() const override { return time_us; }
  std::int64_t wall_clock_us() const override { return 1'700'000'000'000'000 + time_us; }
  std::uint64_t random() override { return 1; }

  std::int64_t time_us = 0;
};

// Returns the number of comparisons in 30 days.
int comparisons_with_restarts(const std::string& cluster_id, int hours_between_restarts) {
  ScheduleClock clock;
  std::optional<ComparisonSchedule> schedule;
  int comparisons = 0;
  for (int minute = 0; minute < 30 * 24 * 60; ++minute, clock.time_us += kScheduleHourUs / 60) {
    if (schedule && schedule->is_due()) {
      schedule->note_comparison();
      ++comparisons;
    }
    if (minute % (60 * hours_between_restarts) == 0)
      schedule.emplace(clock, cluster_id, 24 * kScheduleHourUs);
  }
  return comparisons;
}

TEST_CASE("copies are compared once a day, however often all nodes restart") {
  for (const char* cluster_id : {"one", "two", "three"}) {
    for (const int hours : {5, 23, 24, 1'000}) {
      const int comparisons = comparisons_with_restarts(cluster_id, hours);
      CHECK(comparisons >= 29);
      CHECK(comparisons <= 30);
    }
  }
}

TEST_CASE("an election does not put off the daily comparison") {
  NodePair pair;
  const Term term = pair.a->leadership().term;
  pair.wait(13 * kScheduleHourUs);
  pair.consensus.run_later();
  pair.settle();
  const DbNode& leader = pair.a->leads() ? *pair.a : *pair.b;
  REQUIRE(leader.leads());
  REQUIRE(leader.leadership().term > term);

  const Index before = leader.applied_index();
  for (const std::int64_t hours : {12, 1}) {
    pair.executor.time_us += hours * kScheduleHourUs;
    pair.executor.run_later();
    pair.settle();
    CHECK(leader.applied_index() == before + 1);
  }
}

}  // namespace
}  // namespace quorate
