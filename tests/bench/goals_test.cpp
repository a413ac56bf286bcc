#include <doctest/doctest.h>

#include <stdexcept>

#include "tests/bench/goals.hpp"
#include "tests/bench/targets.hpp"
#include "tests/bench/work/disciplines.hpp"

namespace quorate::bench {
namespace {

Measurement measured(const std::string& target, const std::string& name, std::size_t connections,
                     std::uint64_t per_second, std::chrono::microseconds latency) {
  RunResult run{.operations = per_second, .elapsed = std::chrono::seconds(1)};
  run.latency.record(latency);
  return {.name = name, .target = target, .connections = connections, .runs = {run}};
}

const Goal& goal_with(const std::vector<Goal>& goals, const std::string& part) {
  for (const Goal& goal : goals) {
    if (goal.text.contains(part)) return goal;
  }
  throw std::runtime_error("no goal with " + part);
}

}  // namespace

TEST_CASE("a goal is met, missed or not measured") {
  using std::chrono::microseconds;
  const std::vector<Goal> goals =
      judge({measured(kThreeProcesses, kInserts, 64, 9'000, microseconds(10)),
             measured(kCopies, kInserts, 64, 10'000, microseconds(10)),
             measured(kPostgres, kInserts, 64, 3'000, microseconds(10)),
             measured(kThreeProcesses, kInserts, 1, 1'000, microseconds(400)),
             measured(kPostgres, kInserts, 1, 1'000, microseconds(800)),
             measured(kThreeProcesses, kStream, kStreamConnections, 3'000, microseconds(10)),
             measured(kRqlite, kStream, kStreamConnections, 100, microseconds(10)),
             measured(kRqlite, kQueue, kStreamConnections, 200, microseconds(10))},
            64);
  CHECK(goal_with(goals, kCopies).is_met());
  CHECK(goal_with(goals, kCopies).value == doctest::Approx(0.9));
  CHECK_FALSE(goal_with(goals, "times PostgreSQL").is_met());
  CHECK_FALSE(goal_with(goals, kEcho).value.has_value());
  CHECK_FALSE(goal_with(goals, kEcho).is_met());
  CHECK(goal_with(goals, "one connection").is_met());
  CHECK(goal_with(goals, "best durable way").value == doctest::Approx(15));
  CHECK(goal_with(goals, "p99").is_met());
}

TEST_CASE("a median is of the runs, and so is each quantile") {
  Measurement measurement = measured("a", "b", 1, 100, std::chrono::microseconds(10));
  for (const std::uint64_t rate : {900, 300}) {
    measurement.runs.push_back(
        measured("a", "b", 1, rate, std::chrono::milliseconds(rate)).runs.front());
  }
  CHECK(measurement.median() == doctest::Approx(300));
  CHECK(measurement.slowest() == doctest::Approx(100));
  CHECK(measurement.fastest() == doctest::Approx(900));
  CHECK(measurement.latency(0.99) >= std::chrono::milliseconds(300));
  CHECK(measurement.latency(0.99) < std::chrono::milliseconds(310));
  CHECK(measurement.longest() >= std::chrono::milliseconds(900));
}

}  // namespace quorate::bench
