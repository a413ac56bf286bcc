// What `quorate serve` runs, whatever its topology: all nodes in this process, one node of a
// cluster of processes, or sessions of a database that replicates itself.
#pragma once

#include <chrono>

#include "core/cluster/cluster_config.hpp"
#include "core/coordinator/cluster.hpp"
#include "core/coordinator/database.hpp"
#include "core/coordinator/database_directory.hpp"

namespace quorate {

class RunningCluster {
 public:
  virtual ~RunningCluster() = default;
  virtual Cluster& cluster() = 0;
  // The database `main`.
  virtual Database& database() = 0;
  // Null if the engine has only one database.
  virtual DatabaseDirectory* databases() { return nullptr; }
  virtual const ClusterConfig& config() const = 0;
  // Lets the node whose peer port is at `peer` (HOST:PORT) join; see
  // MultiDbCoordinator::change_member(). The node must have been started and belong to no cluster,
  // or to this one. Additional errors: node_unavailable (no response from it before the deadline),
  // malformed_request (all nodes of this cluster run in this process), identity_mismatch (it was
  // removed, or its release cannot store further databases).
  virtual void add_node(NodeId node, std::string peer, Deadline deadline,
                        Cluster::Callback<std::uint64_t> done) = 0;
  // Tells the other processes of the cluster, if there are any, that this one will stop soon.
  virtual void announce_stop() {}
  // Waits up to `grace` for accepted writes, then stops all nodes and closes their files. Returns
  // false if some accepted writes got no response. Blocks; idempotent.
  virtual bool stop(std::chrono::milliseconds grace = std::chrono::seconds(10)) = 0;
};

}  // namespace quorate
