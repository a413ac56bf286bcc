// The negative controls: for each MountRule, the kind of trial that soon notices if it is broken.
#pragma once

#include <span>
#include <string_view>

#include "core/pages/mount_rules.hpp"
#include "tests/mount/sim/plan.hpp"

namespace quorate::mount_sim {

struct Control {
  MountRule rule;
  std::string_view name;
  bool (*suits)(const Plan& plan);
};

std::span<const Control> all_controls();

}  // namespace quorate::mount_sim
