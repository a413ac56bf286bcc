// What the application does. Each action says after which of its calls nothing may be lost.
#pragma once

#include <span>

#include "tests/volume/sim/worker.hpp"

namespace quorate::volume::simulation {

struct Action {
  std::string_view name;
  void (*perform)(Worker& worker);
};

// It is the last, and only for `--sync response`.
inline constexpr std::string_view kPassedWalAction = "passed WAL";

std::span<const Action> all_actions();

}  // namespace quorate::volume::simulation
