// The nodes that run in this process, over one transport, each with its own files and threads. A
// node that fails is reopened after a delay, and one that has received a snapshot is reopened at
// once. One whose content is no longer trusted is reopened to be repaired.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/cluster/cluster_config.hpp"
#include "core/coordinator/coordinator.hpp"
#include "core/runtime/executor.hpp"
#include "core/wire/transport.hpp"

namespace quorate {

class LocalNodes {
 public:
  // `config.nodes` lists the nodes that may run here. config.cluster_id must be known before the
  // first one is started. The transport must outlive this object.
  LocalNodes(ClusterConfig config, LocalTransport& transport);
  // Calls stop().
  ~LocalNodes();
  LocalNodes(const LocalNodes&) = delete;

  MultiDbCoordinator& coordinator();
  // For work on behalf of the nodes. Its tasks may block.
  Executor& executor();
  const ClusterConfig& config() const;
  // Sets the cluster and role of this process's only node, once it has become a member.
  void belong_to(const std::string& cluster_id, bool is_preferred);

  // Opens all nodes before starting any, so that nodes that start together find each other. Nodes
  // that fail are retried. Errors: identity_mismatch, or the last failure if fewer than `needed`
  // nodes come up.
  Result<void> start_all(std::size_t needed);

  // Errors: those of opening the node's files; internal if it is already up.
  Result<void> start_node(const std::string& id);
  // Starts a node that may not be a member yet, asking to join until it is.
  void join_node(const std::string& id);
  // Takes a node down as a failing disk would: at once, without notifying the others.
  void stop_node(const std::string& id, const std::string& state, const std::string& detail);

  bool is_up(const std::string& id) const;

  // Returns the committed membership as known to a node of this process, or nullopt if no node is
  // up or a change is in progress.
  std::optional<Membership> committed_membership() const;
  ConsistencyMode mode() const;

  // Waits up to `grace` for accepted writes, then stops all nodes. Returns false if some writes got
  // no response.
  bool stop(std::chrono::milliseconds grace);

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace quorate
