// The parts of measure_databases(). Each starts a cluster of its own, blocks, and adds rows as it
// goes. It throws if a request fails, or if a response is wrong.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tests/bench/benchmarks.hpp"

namespace quorate::bench {

// A figure, and the limit that it is held against.
struct GoalRow {
  std::string what;
  std::string measured;
  std::string base = {};
  // Of `measured` to `base`.
  std::optional<double> ratio = {};
  // Empty for a figure that only informs.
  std::string goal = {};
  bool holds = true;
};
using GoalRows = std::vector<GoalRow>;

// What thousands of small databases cost.
void measure_many(const BenchOptions& options, GoalRows& rows);

// The rate on many databases beside that on one.
void measure_spread_inserts(const BenchOptions& options, GoalRows& rows);
void measure_spread_transfers(const BenchOptions& options, GoalRows& rows);

// The latency of one database while another gets all that a client can send.
void measure_tenants(const BenchOptions& options, GoalRows& rows);

// The latency of writes to some databases while another one is busy.
void measure_held_lock(const BenchOptions& options, GoalRows& rows);
void measure_vacuum(const BenchOptions& options, GoalRows& rows);
void measure_repair(const BenchOptions& options, GoalRows& rows);

}  // namespace quorate::bench
