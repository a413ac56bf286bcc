// Quorate's performance goals, relative to its peers and to what the machine can do, and whether
// they are met.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "tests/bench/report.hpp"

namespace quorate::bench {

inline constexpr const char* kInserts = "INSERT one row";
inline constexpr const char* kLocalReads = "SELECT by id, local";
inline constexpr const char* kLinearizableReads = "SELECT by id, linearizable";
inline constexpr const char* kBulkInserts = "INSERT 100,000 rows in one request";
// Names of the baselines, which are reported as targets.
inline constexpr const char* kSqlite = "bare SQLite";
inline constexpr const char* kDisk = "disk";
inline constexpr const char* kLoopback = "loopback";
inline constexpr const char* kDiskSync = "4 KiB write and fdatasync";
inline constexpr const char* kTwoRoundTrips = "two round trips";

// Returns the measurement of this load on this target, or null if there is none.
const Measurement* find(const std::vector<Measurement>& measurements, const std::string& target,
                        const std::string& name, std::size_t connections);

struct Goal {
  std::string text;
  double bound = 0;
  // Otherwise, the bound is the least.
  bool is_most = false;
  // nullopt if a measurement is missing.
  std::optional<double> value = {};

  bool is_met() const { return value && (is_most ? *value <= bound : *value >= bound); }
};

// Evaluates the goals for three processes. `many` is the number of connections in measurements that
// use many.
std::vector<Goal> judge(const std::vector<Measurement>& measurements, std::size_t many);

std::string to_markdown(const std::vector<Goal>& goals);
nlohmann::json to_json(const std::vector<Goal>& goals);

// Compares the rates of Quorate's topologies with those of each other target, load by load.
std::string ratios_to_markdown(const std::vector<Measurement>& measurements);

}  // namespace quorate::bench
