// One seed of the simulator of volumes. An application runs on two or three hosts, while these and
// the nodes are killed, paused and cut off. The seed determines everything.
#pragma once

#include "tests/mount/sim/seed_runner.hpp"

namespace quorate::volume::simulation {

inline constexpr auto kCountNames = std::to_array<std::string_view>(
    {"events", "faults", "calls", "acknowledged", "takeovers", "restores"});

// A process can run only one. It ends at a violation. The directory must be empty.
mount_sim::SeedCounts run_trial(std::uint64_t seed, const std::filesystem::path& directory,
                                bool is_verbose);

}  // namespace quorate::volume::simulation
