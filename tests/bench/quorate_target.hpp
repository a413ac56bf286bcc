// Quorate itself, as real processes on an empty directory.
#pragma once

#include <chrono>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "tests/bench/child_process.hpp"
#include "tests/bench/target.hpp"
#include "tests/bench/work/delayed_links.hpp"
#include "tests/bench/workloads.hpp"

namespace quorate::bench {

enum class Topology {
  // Three nodes in one process.
  embedded,
  // Three processes with one node each.
  three_processes,
  // Two data nodes and a `quorate witness`.
  two_and_witness
};

struct QuorateOptions {
  Topology topology = Topology::embedded;
  std::filesystem::path binary;
  // Additional flags for every data node.
  std::vector<std::string> flags = {};
  // A program that runs each server, such as valgrind, with its options.
  std::vector<std::string> wrapper = {};
  // These two are for three processes. Clients use TLS and a token, and so only client() works.
  bool is_secure = false;
  std::chrono::microseconds link_delay{0};
  std::chrono::seconds start_limit = kWaitLimit;
};

class QuorateTarget : public Target {
 public:
  // Blocks until the first node is the leader and the table has its rows. If that fails, throws an
  // exception with the servers' output.
  QuorateTarget(QuorateOptions options, const std::filesystem::path& directory);

  std::string name() const override;
  std::string version() const override { return version_; }
  std::string durability() const override;
  std::vector<pid_t> nodes() const override { return processes_.pids(); }
  std::uint16_t port() const override { return ports_.front(); }
  std::unique_ptr<Workload> inserts(std::size_t connections, std::size_t row_bytes) override;
  std::unique_ptr<Workload> reads(std::size_t connections, ReadKind kind) override;
  std::unique_ptr<Workload> bulk_inserts() override;
  bool set_up(const DataSizes& sizes) override;
  std::unique_ptr<Workload> client(const ClientPlan& client) override;
  std::string first_value(const std::string& query) override;
  std::vector<ExtraLoad> extras(std::size_t connections) override;
  bool stop() override;

  // Returns the HTTP port of each process, the leader's first. Nodes in the same process share a
  // port.
  const std::vector<std::uint16_t>& ports() const { return ports_; }
  ChildProcess& process(std::size_t number) { return processes_.at(number); }

 private:
  void start_embedded(const std::filesystem::path& directory);
  void start_cluster(const std::filesystem::path& directory, std::size_t data_nodes);
  void start_witness(const std::filesystem::path& directory, const std::vector<std::string>& peers);
  std::vector<std::string> secure_flags(const std::string& id) const;
  nlohmann::json ask(std::string_view path, const nlohmann::json& body) const;
  bool all_nodes_follow(std::size_t nodes) const;
  void start(std::vector<std::string> command, const std::filesystem::path& output);
  void wait_for(const std::string& what, const std::function<bool()>& condition);

  QuorateOptions options_;
  std::string version_;
  std::filesystem::path certificates_;
  std::string token_;
  IdSource ids_;
  DelayedLinks links_{options_.link_delay};
  std::vector<std::uint16_t> ports_;
  ChildProcesses processes_;
};

}  // namespace quorate::bench
