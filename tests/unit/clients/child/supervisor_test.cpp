// The first cases are the rows of the manual's table on restarts and health.
#include "clients/child/supervisor.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <random>
#include <vector>

#include "clients/child/health_record.hpp"

namespace quorate::child {
namespace {

using Act = Decision::Action;
using Check = HealthRecord::Check;
using Request = Observation::Request;
using Seen = Observation::Condition;
using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;

constexpr Successors kFreshStandby{
    .has_ready = true, .has_untried = true, .has_ready_untried = true};
constexpr Successors kUnreadyStandby{.has_untried = true};
constexpr Successors kTriedStandby{.has_ready = true};

struct Supervised {
  explicit Supervised(bool restarts = true) : supervisor(restarts) {}

  // Steps ten times a second, until there is an action or the time is over.
  Decision watch(const Observation& seen, milliseconds time = minutes(10)) {
    const milliseconds start = now;
    for (;; now += milliseconds(100)) {
      const Decision decision = supervisor.step(now, seen);
      waited = now - start;
      if (decision.action != Act::none || waited >= time) return decision;
    }
  }

  // Returns what follows the last of these failures.
  Act fail(int times, const Observation& seen) {
    Act next = Act::start;
    for (; times > 0 && next == Act::start; --times) {
      REQUIRE(watch(seen).action == Act::pause);
      next = watch(seen).action;
    }
    return next;
  }

  Supervisor supervisor;
  milliseconds now = minutes(100);
  milliseconds waited{0};
};

TEST_CASE("a command that ends with any code starts again after a pause") {
  for (const std::uint8_t code : {0, 5}) {
    Supervised command;
    CHECK(command.watch({.condition = Seen::working}, seconds(5)).action == Act::none);
    const Decision end = command.watch({.condition = Seen::ended, .exit_code = code});
    CHECK((end.action == Act::pause && end.exit_code == code));
    CHECK(command.watch({.condition = Seen::ended}).action == Act::start);
    CHECK(command.waited == seconds(1));
  }
}

TEST_CASE("without restarts, its end is the host's, and a failure only with a code") {
  for (const std::uint8_t code : {0, 5}) {
    Supervised command(false);
    const Decision end = command.watch({.condition = Seen::ended, .exit_code = code});
    CHECK((end.action == Act::end && end.exit_code == code));
    CHECK(command.supervisor.failures().count() == (code == 0 ? 0 : 1));
  }
}

TEST_CASE("a command that hangs is asked to end once, is killed in time, and starts again") {
  Supervised command;
  const Observation hung{.condition = Seen::hung, .stop_timeout = seconds(7)};
  CHECK(command.watch(hung).action == Act::terminate);
  const Decision end = command.watch(hung);
  CHECK((end.action == Act::pause && end.is_overdue && end.exit_code == 137));
  CHECK(command.waited == seconds(7));
  CHECK(command.watch({.condition = Seen::ended}).action == Act::start);
}

TEST_CASE("an application may take 15 minutes to start, and fail its checks for 15 s afterwards") {
  HealthRecord record;
  record.add(Check::failed, minutes(14));
  record.add(Check::excused, minutes(60));
  CHECK_FALSE(record.is_unhealthy());
  SUBCASE("it never starts") {
    record.add(Check::failed, minutes(1));
    CHECK(record.is_unhealthy());
  }
  SUBCASE("it starts, and an outage excuses it") {
    for (const Check relief : {Check::passed, Check::excused, Check::passed}) {
      record.add(relief, seconds(1));
      record.add(Check::failed, seconds(14));
      CHECK_FALSE(record.is_unhealthy());
    }
    record.add(Check::failed, seconds(1));
    CHECK(record.is_unhealthy());
  }
}

TEST_CASE("what a kill has not ended after 5 s ends the ownership, but not during an outage") {
  Supervised command;
  Observation stuck{.condition = Seen::ended, .is_gone = false};
  command.watch(stuck);
  SUBCASE("a disk hangs") {
    CHECK(command.watch(stuck).action == Act::yield);
    CHECK(command.waited == seconds(5));
  }
  SUBCASE("the cluster is away") {
    stuck.can_commit = false;
    CHECK(command.watch(stuck).action == Act::none);
    CHECK(command.watch({.condition = Seen::ended}).action == Act::start);
  }
}

TEST_CASE("after three failures, a standby that has not had them gets a try, ready or not") {
  for (const Successors standbys : {kFreshStandby, kUnreadyStandby}) {
    Supervised command;
    CHECK(command.fail(2, {.condition = Seen::ended, .successors = standbys}) == Act::start);
    CHECK(command.fail(1, {.condition = Seen::ended, .successors = standbys}) == Act::yield);
    CHECK(command.watch({.condition = Seen::absent}).action == Act::none);
  }
  for (const Successors standbys : {kTriedStandby, Successors()})
    CHECK(Supervised().fail(50, {.condition = Seen::ended, .successors = standbys}) == Act::start);
}

TEST_CASE("pauses reach a minute within three, and a minute of work or a long rest ends them") {
  Supervised command;
  const milliseconds first = command.now;
  while (command.now - first < minutes(3)) command.fail(1, {.condition = Seen::ended});
  command.fail(1, {.condition = Seen::ended});
  REQUIRE(command.waited == minutes(1));
  SUBCASE("work") {
    command.watch({.condition = Seen::working}, seconds(59));
    command.watch({.condition = Seen::unsettled}, seconds(5));
    REQUIRE(command.supervisor.failures().count() > 3);
    command.watch({.condition = Seen::working}, minutes(1));
  }
  SUBCASE("rest") {
    command.watch({.condition = Seen::unsettled}, minutes(31));
  }
  command.fail(1, {.condition = Seen::ended});
  CHECK(command.supervisor.failures().count() == 1);
  CHECK(command.waited == seconds(1));
}

TEST_CASE("a request to end sends at most one signal, and has a deadline if a move follows") {
  Supervised command;
  SUBCASE("a move") {
    CHECK(command.watch({.request = Request::stop}).action == Act::terminate);
  }
  SUBCASE("a signal") {
    const Observation signalled{.request = Request::relayed, .stop_timeout = kNoStopTimeout};
    CHECK(command.watch(signalled).action == Act::none);
  }
  const Decision end = command.watch({.request = Request::stop});
  CHECK((end.action == Act::end && end.is_overdue));
  CHECK(command.waited == kDefaultStopTimeout);
  CHECK(command.supervisor.failures().count() == 0);
}

TEST_CASE("a request during a pause ends it with success") {
  Supervised command;
  command.watch({.condition = Seen::ended, .exit_code = 5});
  const Decision end = command.watch({.condition = Seen::ended, .request = Request::relayed});
  CHECK((end.action == Act::end && end.exit_code == 0));
}

// The next cases are the rows of the table "When the volume moves" in the manual.
TEST_CASE("a project that crashes never moves sound ones") {
  const Observation crash{
      .condition = Seen::ended, .others_work = true, .successors = kFreshStandby};
  CHECK(Supervised().fail(50, crash) == Act::start);
}

TEST_CASE("a project that cannot start moves them only to a ready standby that has had no try") {
  Observation seen{.condition = Seen::unstartable, .others_work = true};
  for (const Successors standbys : {kUnreadyStandby, kTriedStandby}) {
    seen.successors = standbys;
    CHECK(Supervised().fail(50, seen) == Act::start);
  }
  seen.successors = kFreshStandby;
  CHECK(Supervised().fail(3, seen) == Act::yield);
}

TEST_CASE("a fault that follows the user's change stays, also after a takeover") {
  Supervised project;
  Observation seen{.condition = Seen::unstartable, .successors = kFreshStandby};
  SUBCASE("on this host, until it has worked for a minute") {
    project.watch({.is_changed = true}, {});
    CHECK(project.fail(50, seen) == Act::start);
    project.watch({.condition = Seen::working}, minutes(1));
    CHECK(project.fail(3, seen) == Act::yield);
  }
  SUBCASE("on the next") {
    seen.is_proven = false;
    CHECK(project.fail(50, seen) == Act::start);
  }
}

TEST_CASE("a change ends the pause and the failures") {
  Supervised project;
  project.fail(30, {.condition = Seen::unstartable});
  project.watch({.condition = Seen::unstartable});
  CHECK(project.watch({.condition = Seen::unstartable, .is_changed = true}, {}).action ==
        Act::start);
  CHECK(project.supervisor.failures().count() == 0);
}

TEST_CASE("whatever is observed, no start follows a request, and every request ends in time") {
  for (unsigned seed = 0; seed < 300; ++seed) {
    CAPTURE(seed);
    std::mt19937 random(seed);
    Supervisor supervisor(random() % 2 == 0);
    const milliseconds asked_at(random() % 200'000);
    int signals = 0;
    milliseconds now{0};
    for (; supervisor.state() != Supervisor::State::given_up; now += milliseconds(500)) {
      REQUIRE(now <= asked_at + kDefaultStopTimeout + seconds(1));
      const Observation seen{.condition = static_cast<Seen>(random() % 6),
                             .request = now >= asked_at ? Request::stop : Request::none,
                             .is_gone = random() % 8 != 0,
                             .is_changed = random() % 50 == 0};
      const Act action = supervisor.step(now, seen).action;
      if (now < asked_at) continue;
      REQUIRE(action != Act::start);
      if (action == Act::terminate) REQUIRE(++signals == 1);
    }
  }
}

}  // namespace
}  // namespace quorate::child
