// Runs seeds in one process for each core. Threads would take half as long again: once a process
// has a second one, each of the core's locks and reference counts needs atomic instructions.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "tests/sim/world.hpp"

namespace quorate::sim {

struct SeedOutcome {
  std::uint64_t seed = 0;
  // Valid only without a violation.
  Summary summary;
  // nullopt if all guarantees held.
  std::optional<std::string> violation;
};

// Runs one seed in this process. Breaks the rule `broken`, if given.
SeedOutcome run_seed(std::uint64_t seed, std::optional<Rule> broken);

// Starts `count` seeds in ascending order, and calls `take` in this process as each ends. Once that
// returns false, only the running seeds finish. A long violation is cut off. If a seed crashes,
// this names it and exits with 2, because a crash must not pass for a noticed control.
void run_on_all_cores(std::uint64_t first, std::uint64_t count, std::optional<Rule> broken,
                      const std::function<bool(SeedOutcome)>& take);

}  // namespace quorate::sim
