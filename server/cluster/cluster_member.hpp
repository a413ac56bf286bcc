// Runs this process as one node of a cluster of processes: its node, its peer port, and how it
// becomes a member.
//
// A cluster is bootstrapped once all of its initial nodes are connected and none belongs to a
// cluster yet: the first one names the members, identified by the instances of their files, and
// tells them. If the cluster already exists, a node without files (an additional node, or one that
// has lost its files) asks to join as a new instance until it is a member.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "core/coordinator/coordinator.hpp"
#include "server/cluster/admin_token_holders.hpp"
#include "server/cluster/running_cluster.hpp"

namespace quorate {

class AuditLog;
class NodeGate;
class PeerNotes;

// What a member shares with the rest of its process. All must outlive it.
struct MemberServices {
  AdminTokenHolders& token_holders;
  const AuditLog& audit;
  PeerNotes& notes;
  // Null without TLS between the nodes.
  NodeGate* gate = nullptr;
};

class ClusterMember final : public RunningCluster {
 public:
  // Opens the node without waiting for the others. `config.nodes` holds the one node of this
  // process, and `config.member` says how it reaches the others. Errors:
  // identity_mismatch, io_error, corrupt, not_found (engine).
  static Result<std::unique_ptr<ClusterMember>> open(ClusterConfig config,
                                                     const MemberServices& services);

  ~ClusterMember() override;
  ClusterMember(const ClusterMember&) = delete;

  MultiDbCoordinator& coordinator();
  // See BranchChoice. nullopt until the node knows it.
  std::optional<std::uint32_t> branch() const;
  Cluster& cluster() override { return coordinator(); }
  Database& database() override { return coordinator(); }
  DatabaseDirectory* databases() override { return &coordinator(); }
  const ClusterConfig& config() const override;
  void add_node(NodeId node, std::string peer, Deadline deadline,
                Cluster::Callback<std::uint64_t> done) override;
  void announce_stop() override { coordinator().announce_stop(); }
  bool stop(std::chrono::milliseconds grace) override;

 private:
  struct Impl;
  explicit ClusterMember(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace quorate
