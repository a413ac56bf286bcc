// A cluster of three processes with databases besides `main`, and loads that spread over them.
#pragma once

#include <chrono>
#include <cstddef>
#include <filesystem>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "tests/bench/benchmarks.hpp"
#include "tests/bench/quorate_target.hpp"
#include "tests/bench/scratch_directory.hpp"

namespace quorate::bench {

// All methods block, and throw if the server reports an error.
class TenantCluster {
 public:
  explicit TenantCluster(const BenchOptions& options);

  QuorateTarget& target() { return target_; }
  std::uint16_t port() const { return target_.port(); }
  std::filesystem::path directory_of(std::size_t node) const;

  // Creates an empty database, and returns its id.
  std::string create(const std::string& name) const;
  // Creates databases with the tables of the applications, and returns their names: `stem` and a
  // number.
  std::vector<std::string> create_for_applications(const std::string& stem,
                                                   std::size_t count) const;
  void set_up(const std::string& name) const;
  // These two are thread-safe.
  nlohmann::json post(const std::string& name, const std::string& route,
                      const nlohmann::json& body) const;
  void execute(const std::string& name, const std::vector<std::string>& statements) const;

  // Returns the files that a node has for a database, the largest first.
  std::vector<std::filesystem::path> files_of(std::size_t node, const std::string& id) const;
  // Waits until the nodes have closed the databases that are not used any more.
  void wait_for_closing() const;
  // Also throws if a process does not end cleanly.
  void stop();

  // Connection i works on database i modulo their number, of which `connections` is a multiple.
  std::unique_ptr<Workload> spread(const std::vector<std::string>& names, Work work, Form form,
                                   std::size_t connections) const;

 private:
  std::chrono::milliseconds close_after_;
  DataSizes sizes_;
  ScratchDirectory directory_;
  QuorateTarget target_;
};

// Throws if the run has had errors.
void require_no_errors(const RunResult& run);

}  // namespace quorate::bench
