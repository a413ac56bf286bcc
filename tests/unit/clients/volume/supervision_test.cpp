#include <doctest/doctest.h>

#include <vector>

#include "clients/volume/host/failure_streak.hpp"
#include "clients/volume/host/health_record.hpp"

namespace quorate::volume {
namespace {

using Check = HealthRecord::Check;
using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;

TEST_CASE("a command that fails on every host starts at most once a minute after five minutes") {
  for (const std::size_t count : {1U, 2U, 3U, 5U}) {
    for (const seconds run : {seconds(0), seconds(3), seconds(20), seconds(59)}) {
      CAPTURE(count);
      CAPTURE(run.count());
      std::vector<FailureStreak> hosts(count);
      std::size_t owner = 0;
      for (milliseconds start{0}; start < minutes(120);) {
        FailureStreak& streak = hosts[owner];
        streak.add(start + run, run);
        const milliseconds next = start + run + streak.pause();
        // A host's series begins only with its first turn.
        if (start >= minutes(5) && (run <= seconds(3) || count <= 2))
          CHECK(next - start >= minutes(1));
        if (start >= minutes(20)) CHECK(next - start >= minutes(1));
        if (streak.ends_turn()) owner = (owner + 1) % count;
        start = next;
      }
    }
  }
}

TEST_CASE("a minute of work, or a long time without a failure, ends a series of failures") {
  FailureStreak streak;
  for (int minute = 1; minute <= 5; ++minute) streak.add(minutes(minute), seconds(1));
  REQUIRE(streak.pause() == minutes(1));
  SUBCASE("work") {
    streak.add(minutes(7), minutes(1));
  }
  SUBCASE("time") {
    streak.add(minutes(60), seconds(1));
  }
  CHECK(streak.count() == 1);
  CHECK(streak.pause() == seconds(1));
}

TEST_CASE("an application may take minutes to start, but not to respond afterwards") {
  HealthRecord record;
  record.add(Check::failed, minutes(14));
  record.add(Check::excused, minutes(60));
  CHECK_FALSE(record.is_unhealthy());
  SUBCASE("it never starts") {
    record.add(Check::failed, minutes(1));
    CHECK(record.is_unhealthy());
  }
  SUBCASE("it starts") {
    for (const Check relief : {Check::passed, Check::excused, Check::passed}) {
      record.add(relief, seconds(1));
      record.add(Check::failed, seconds(14));
      CHECK_FALSE(record.is_unhealthy());
    }
    record.add(Check::failed, seconds(1));
    CHECK(record.is_unhealthy());
  }
}

}  // namespace
}  // namespace quorate::volume
