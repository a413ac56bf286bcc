// One seed of the simulator of mounts. Applications use two or three mounts and SQL clients the
// nodes, while all of them are killed, paused and cut off. The seed determines everything.
#pragma once

#include <cstdint>
#include <filesystem>

namespace quorate::mount_sim {

struct TrialCounts {
  std::uint64_t events = 0;
  std::uint64_t faults = 0;
  std::uint64_t transfers = 0;
  std::uint64_t acknowledged = 0;
  std::uint64_t errors = 0;
  std::uint64_t takeovers = 0;
};

// A process can run only one. It ends at a violation. The directory must be empty.
TrialCounts run_trial(std::uint64_t seed, const std::filesystem::path& directory, bool is_verbose);

}  // namespace quorate::mount_sim
