// The simulator of volumes runs on the same simulated system as that of mounts.
#pragma once

#include <iterator>

#include "tests/mount/sim/simulated_system.hpp"

namespace quorate::volume::simulation {

using mount_sim::kMs;
using mount_sim::kSecond;
using mount_sim::now_us;
using mount_sim::poll_until;
using mount_sim::Process;
using mount_sim::random;
using mount_sim::sleep_us;
using mount_sim::trace;
using mount_sim::violate;

auto& pick(auto& range) {
  return *std::next(std::begin(range), random().between(0, std::ssize(range) - 1));
}

}  // namespace quorate::volume::simulation
