// Three nodes on the simulated network, with one database of the SQLite engine, and the real
// handlers of the routes that mounts and volumes use. Only HTTP itself and logins are left out.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "clients/cpp/cluster_nodes.hpp"
#include "tests/mount/sim/simulated_system.hpp"
#include "tests/sim/network.hpp"

namespace quorate::mount_sim {

inline constexpr const char* kDatabaseName = "app.db";
inline constexpr std::uint64_t kDatabaseId = 1;

// The way from one host to the nodes. Each fault lasts until the time that it names.
struct LinkFaults {
  std::int64_t loses_requests_us = 0;
  std::int64_t loses_responses_us = 0;
  // Requests arrive only some time after that.
  std::int64_t holds_requests_us = 0;
  // Requests arrive again, some time later.
  std::int64_t repeats_requests_us = 0;
  // If not 0, the next commit begins such a fault, of this length.
  std::int64_t hold_at_commit_us = 0;
  // If not empty, only the way to this node has the faults.
  std::string only_node = {};
  // If set, these choose the requests that fail at once, and those whose handlers continue only in
  // run_stalled_handlers().
  std::function<bool(const FetchRequest&)> refuses = {};
  std::function<bool(const FetchRequest&)> stalls = {};
  // If set, it chooses the requests that vanish.
  std::function<bool(const FetchRequest&)> drops = {};
};

// Calls that return something block.
class SimCluster {
 public:
  explicit SimCluster(const std::filesystem::path& directory);
  ~SimCluster();

  // Must be called after each event of the scheduler.
  void run_handlers();
  // Runs each up to its next wait.
  void run_stalled_handlers();

  const std::vector<std::string>& names() const { return names_; }
  // Returns any node if none leads.
  std::string leader() const;
  // Returns the nodes as a client sees them through this link, which must outlive them.
  std::shared_ptr<ClusterNodes> nodes_behind(LinkFaults& link);

  // These need a calm cluster.
  void create_database(std::optional<std::uint64_t> max_bytes = {});
  void back_up(const std::filesystem::path& file);
  // Changes the file.
  void restore(const std::filesystem::path& file);
  void check_replicas_are_equal();

  Result<void> write(const std::vector<std::string>& statements);

  void kill(const std::string& name, std::int64_t down_us);
  void pause(const std::string& name, std::int64_t time_us);
  void isolate(const std::string& name);
  sim::Network& network() { return network_; }
  bool is_whole() const;

 private:
  struct Node;
  struct Handlers;

  Result<FetchedResponse> fetch(LinkFaults& link, const FetchRequest& request,
                                const FetchWatch& watch);
  Node& node_of(const std::string& name) const;
  void start(Node& node);

  const std::filesystem::path directory_;
  const std::vector<std::string> names_{"n1", "n2", "n3"};
  // Never fails.
  Process world_;
  sim::Network network_;
  const std::unique_ptr<Handlers> handlers_;
  std::vector<std::unique_ptr<Node>> nodes_;
};

}  // namespace quorate::mount_sim
