// The negative controls: for each MountRule, the kind of trial that soon notices if it is broken.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "protocol/pages/mount_rules.hpp"
#include "tests/mount/sim/plan.hpp"

namespace quorate::mount_sim {

struct Control {
  MountRule rule;
  std::string_view name;
  // Where the search begins. If `--controls` finds a seed only after others, store that one.
  std::uint64_t first_seed;
  bool (*suits)(const Plan& plan);
};

std::span<const Control> all_controls();

}  // namespace quorate::mount_sim
