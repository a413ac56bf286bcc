// Connects a node that is at the door with the other members, and tells whether enough of them run
// this release. Changes none of the node's data.
//
// Threads: the public functions are for one thread.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <set>

#include "base/files/directory_lock.hpp"
#include "base/util/checked_mutex.hpp"
#include "server/cluster/branch_choice.hpp"
#include "server/door/stored_node.hpp"
#include "server/joining/node_gate.hpp"
#include "server/peer/peer_endpoint.hpp"

namespace quorate::door {

class Company final : PeerObserver {
 public:
  // `gate` may be null. Errors: identity_mismatch (the files are a copy), io_error.
  static Result<std::unique_ptr<Company>> open(const ClusterConfig& config, const StoredNode& node,
                                               NodeGate* gate);

  // Returns true once a majority is present, and the others have had time to show up. Errors:
  // precondition_failed (a member runs release 1.0), io_error.
  Result<bool> is_enough();

  LocalTransport& transport() { return *endpoint_; }
  // The log of the witness in the shared directory. Null unless the majority needs it.
  LogStore* shared_witness() { return witness_log_.get(); }

 private:
  Company(const ClusterConfig& config, const StoredNode& node, NodeGate* gate)
      : config_(config), node_(node), gate_(gate) {}

  Result<void> admit(const PeerHello& hello) override;
  void on_connected(const PeerHello& hello) override;
  void on_disconnected(const NodeId& /*node*/) override {}
  Result<bool> take_shared_witness();

  const ClusterConfig& config_;
  const StoredNode node_;
  NodeGate* const gate_;
  const std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  std::unique_ptr<DirectoryLock> witness_lock_;
  std::unique_ptr<LogStore> witness_log_;

  Mutex mutex_;
  BranchChoice branch_ GUARDED_BY(mutex_);
  // The nodes that have been seen with this release, and one that runs an earlier one.
  std::set<NodeId> met_ GUARDED_BY(mutex_);
  NodeId earlier_ GUARDED_BY(mutex_);

  // Declared last, because its thread uses the members above.
  std::unique_ptr<PeerEndpoint> endpoint_;
};

}  // namespace quorate::door
