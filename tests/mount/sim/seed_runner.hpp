// The command line of a simulator on the simulated system: runs seeds, replays one, or tests the
// simulator itself by breaking rules.
#pragma once

#include <array>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::mount_sim {

inline constexpr std::size_t kCountsOfSeed = 6;
using SeedCounts = std::array<std::uint64_t, kCountsOfSeed>;

struct BreakableRule {
  std::string_view name;
  // Where the search begins.
  std::uint64_t first_seed = 0;
  std::function<bool(std::uint64_t seed)> suits;
  std::function<void(bool)> set_broken;
};

struct Simulator {
  std::string description;
  std::array<std::string_view, kCountsOfSeed> count_names;
  // Gets a process and an empty directory of its own.
  SeedCounts (*run_trial)(std::uint64_t seed, const std::filesystem::path&, bool is_verbose);
  std::vector<BreakableRule> rules;
};

// Returns the exit code.
int run_simulator(const Simulator& simulator, int argc, char** argv);

}  // namespace quorate::mount_sim
