// All targets that the table and the curves compare, in display order.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "tests/bench/target.hpp"

namespace quorate::bench {

struct TargetKind {
  // Same as the target's name().
  std::string name;
  std::function<std::unique_ptr<Target>(const std::filesystem::path& directory)> start;
};

inline constexpr const char* kEmbedded = "Quorate, embedded";
inline constexpr const char* kThreeProcesses = "Quorate, three processes";
inline constexpr const char* kTwoAndWitness = "Quorate, two and a witness";
inline constexpr const char* kPostgres = "PostgreSQL";
inline constexpr const char* kRqlite = "rqlite";
inline constexpr const char* kEcho = "echo server";
inline constexpr const char* kCopies = "HTTP and three SQLite databases alone";

// Returns Quorate's topologies, the benchmark's own programs that show what the machine can do, and
// each peer whose environment variable names its program. For each other peer, prints a line to
// standard error.
std::vector<TargetKind> all_targets(const std::filesystem::path& server);

// Returns the benchmark's own programs.
std::vector<TargetKind> baseline_targets();
// Returns PostgreSQL and rqlite, as far as they are there, with this delay between their nodes.
std::vector<TargetKind> sql_peers(std::chrono::microseconds link_delay);

}  // namespace quorate::bench
