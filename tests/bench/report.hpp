// The report that is printed and saved: the conditions of a run, and one line per measurement.
#pragma once

#include <chrono>
#include <cstddef>
#include <filesystem>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "tests/bench/load.hpp"

namespace quorate::bench {

// All runs of one load on one target.
struct Measurement {
  // Name of the load.
  std::string name;
  std::string target;
  std::size_t connections = 1;
  std::vector<RunResult> runs = {};

  // Operations per second.
  double median() const;
  double slowest() const;
  double fastest() const;
  // Returns the median over all runs of their latencies at this quantile.
  std::chrono::nanoseconds latency(double quantile) const;
  // Returns the longest latency of all runs.
  std::chrono::nanoseconds longest() const;
  // Medians over all runs.
  double node_cores() const;
  double generator_cores() const;
  // The most of all runs.
  std::uint64_t node_resident_kib() const;
  std::uint64_t errors() const;
};

// Describes the machine, the program and the time, without which the numbers mean nothing.
// `directory` is on the disk being measured.
nlohmann::json describe_conditions(const std::filesystem::path& directory,
                                   const std::string& commit);

nlohmann::json to_json(const std::vector<Measurement>& measurements);

// Formats the measurements as one markdown table.
std::string to_markdown(const std::vector<Measurement>& measurements);
std::string conditions_to_markdown(const nlohmann::json& conditions);

// Returns throughput and latencies of one run, as in the JSON of a measurement.
nlohmann::json to_json(const RunResult& run);

std::string time_text(std::chrono::nanoseconds time);

// Writes NAME-DATE.json to `directory` and returns its path.
std::filesystem::path write_json(const std::filesystem::path& directory, const std::string& name,
                                 const nlohmann::json& content);

// Prints the report's conditions with their "targets", and writes it with the measurements. Returns
// false if one of them has errors.
bool finish_report(const std::filesystem::path& directory, const std::string& name,
                   nlohmann::json report, const std::vector<Measurement>& measurements);

}  // namespace quorate::bench
