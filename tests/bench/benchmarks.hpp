// The benchmarks of quorate-bench. Most start their own servers, print a report, write it as JSON,
// and return false if anything went wrong, such as a wrong response or a server that did not stop
// cleanly. load_running_server() only sends load to an existing server.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <regex>
#include <string>
#include <vector>

namespace quorate::bench {

struct BenchOptions {
  // Quorate binary to measure.
  std::filesystem::path server;
  // Directory for reports, and for databases during the run.
  std::filesystem::path directory = "build/bench";
  // Only shown in the report.
  std::string commit = "unknown";
  // Measure just the targets whose names contain this.
  std::string only;
  // Work only: just the loads that match, each named with its connections.
  std::regex loads{""};
  // Work only: size of the large database; 0 leaves it out.
  std::uint64_t large_gb = 10;
  // Number of connections in measurements that use many.
  std::size_t connections = 64;
  int rounds = 7;
  std::chrono::milliseconds run_time{1'000};
  std::chrono::milliseconds warm_up{300};
  // Curves only: measure just a few points of each.
  bool quick = false;
  // Size of the largest database in the curves.
  std::uint64_t max_gib = 10;
  std::uint64_t cpu_transactions = 20'000;
  // Other builds of Quorate, which take the place of peers and baselines.
  std::vector<std::filesystem::path> others;
  // Additional flags for the current binary's servers in a comparison.
  std::vector<std::string> flags;
  // Idle subscribers in the benchmark of the history.
  std::size_t subscribers = 10'000;
  // Databases only: the parts to measure, or all if empty; how many small databases; and the size
  // of the one that is vacuumed or repaired.
  std::vector<std::string> parts;
  std::size_t tenants = 10'000;
  std::uint64_t busy_mb = 2'000;
  // Port of a running server on 127.0.0.1.
  std::uint16_t load_port = 0;
  std::uint64_t load_transactions = 200'000;
  // Reads prepared rows instead.
  bool load_reads = false;
};

// Measures what applications do, and judges the goals. The targets run side by side. In each round,
// each gets a burst of each load in immediate succession, so a disturbance affects them all.
bool measure_work(const BenchOptions& options);

// Measures each target and load in turn, `rounds` times over, so a disturbance does not hit only
// one measurement.
bool measure_speed(const BenchOptions& options);

// Measures how speed depends on load, connections, row size and database size, what idle
// connections cost, and how writes continue when the leader is killed.
bool measure_curves(const BenchOptions& options);

// Counts the instructions per write transaction on each node of a multi-process cluster, using
// callgrind. Kernel instructions are not included.
bool measure_instructions(const BenchOptions& options);

// Measures what the history of rows and idle subscribers cost, on clusters that take turns as in
// measure_work(), and how soon a subscriber has a write.
bool measure_history(const BenchOptions& options);

// Measures what thousands of databases cost, the rates on many of them, and how much a busy one
// delays the others. A goal that is missed only shows in the table.
bool measure_databases(const BenchOptions& options);

// Inserts load_transactions rows through the server at load_port, one per transaction. Prints a
// line of JSON each second and at the end: the operations and errors so far, and the longest time
// without a response since the previous line. Returns false if there were errors.
bool load_running_server(const BenchOptions& options);

}  // namespace quorate::bench
