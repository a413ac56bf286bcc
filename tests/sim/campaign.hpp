// Runs many seeds on all cores.
#pragma once

#include <cstdint>
#include <optional>

#include "tests/sim/world.hpp"

namespace quorate::sim {

// Runs `count` seeds, starting with `first`, and prints totals and every failure. Breaks the rule
// `broken`, if given. Reports progress every 30 seconds. Returns the process's exit code.
int run_seeds(std::uint64_t first, std::uint64_t count, std::optional<Rule> broken);

}  // namespace quorate::sim
