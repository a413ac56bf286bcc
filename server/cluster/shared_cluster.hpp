// Serves a database that replicates itself. The process keeps nothing of its own.
#pragma once

#include <functional>
#include <memory>

#include "core/coordinator/shared_database.hpp"
#include "engines/registry.hpp"
#include "server/cluster/running_cluster.hpp"

namespace quorate {

class SharedCluster final : public RunningCluster {
 public:
  struct Options {
    // Whether ClusterConfig::mode counts. If not, the database's own settings do.
    bool has_mode = false;
    // 0: as many as the URI names.
    std::size_t servers = 0;
    // Ends the wait for a database that is unavailable.
    std::function<bool()> must_stop;
  };

  // Logs why it waits. Errors: node_unavailable, shutting_down, malformed_request (the URI, or a
  // mode that the database cannot give).
  static Result<std::unique_ptr<SharedCluster>> open(ClusterConfig config, SharedEngine engine,
                                                     const Options& options);

  Cluster& cluster() override { return *database_; }
  Database& database() override { return *database_; }
  const ClusterConfig& config() const override { return config_; }
  void add_node(NodeId node, std::string peer, Deadline deadline,
                Cluster::Callback<std::uint64_t> done) override;
  bool stop(std::chrono::milliseconds grace) override { return database_->stop(grace); }

 private:
  SharedCluster(ClusterConfig config, std::unique_ptr<SharedDatabase> database)
      : config_(std::move(config)), database_(std::move(database)) {}

  const ClusterConfig config_;
  const std::unique_ptr<SharedDatabase> database_;
};

}  // namespace quorate
