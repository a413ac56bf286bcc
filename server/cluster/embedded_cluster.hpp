// A whole cluster in this process: one node per database file, each with its own engine, log,
// threads and Raft participant, connected by the in-memory transport. This is the composition root
// of `serve`, `demo` and the tests.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "core/coordinator/coordinator.hpp"
#include "server/cluster/running_cluster.hpp"

namespace quorate {

class EmbeddedCluster final : public RunningCluster {
 public:
  // Opens every node's database and log, checks each _cluster_meta against the configuration,
  // copies existing content to the nodes of a new cluster, and starts the consensus. If the first
  // node's database has no _cluster_meta, its data becomes the content of the new cluster. Errors:
  // identity_mismatch (the message names the node and the value that differs), io_error, corrupt,
  // not_found (engine). If an error only affects a minority of the nodes, they stay down and are
  // retried instead.
  static Result<std::unique_ptr<EmbeddedCluster>> open(ClusterConfig config);

  // Calls stop().
  ~EmbeddedCluster() override;
  EmbeddedCluster(const EmbeddedCluster&) = delete;

  MultiDbCoordinator& coordinator();
  Cluster& cluster() override { return coordinator(); }
  Database& database() override { return coordinator(); }
  DatabaseDirectory* databases() override { return &coordinator(); }
  const ClusterConfig& config() const override;
  void add_node(NodeId node, std::string peer, Deadline deadline,
                Cluster::Callback<std::uint64_t> done) override;

  // Takes a node down as a failing disk would: at once, without notifying the others.
  void stop_node(const std::string& id);
  // Reopens a stopped node, which then catches up. Errors: those of open().
  Result<void> start_node(const std::string& id);

  bool stop(std::chrono::milliseconds grace = std::chrono::seconds(10)) override;

 private:
  struct Impl;
  explicit EmbeddedCluster(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace quorate
