// The negative controls: for each VolumeRule, the kind of trial that soon notices if it is broken.
#pragma once

#include "tests/mount/sim/seed_runner.hpp"

namespace quorate::volume::simulation {

std::vector<mount_sim::BreakableRule> breakable_rules();

}  // namespace quorate::volume::simulation
