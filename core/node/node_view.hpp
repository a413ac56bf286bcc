// Shows the state of a node to other threads, and to the leader.
//
// Threads: members marked [any] may be called from any thread and return immediately, the others
// only on the control thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "core/lanes/log_anchor.hpp"
#include "core/node/consensus_driver.hpp"
#include "core/node/follower_progress.hpp"
#include "core/services/cluster_state.hpp"
#include "core/services/node_runtime.hpp"

namespace quorate {

// The node's own report, and what it knows of the others.
struct NodeView : AppliedReport {
  Leadership leadership;
  ConsistencyMode mode = ConsistencyMode::quorum;
  std::string cluster_id;
  Index commit = 0;
  // The latest in the log, committed or not.
  Membership membership;
  // Only on the leader.
  std::map<NodeId, Raft::PeerView> peers;
  // Only on the leader.
  std::map<NodeId, AppliedReport> reports;
  // Only on the leader: the peers whose connection is open.
  std::map<NodeId, FollowerProgress::Follower> followers;
  // See ClusterStatus::write_refusal.
  std::optional<Error> write_refusal;
  TimeUs now = 0;
};

class ViewPublisher {
 public:
  ViewPublisher(const NodeRuntime& node, const ClusterState& cluster, const ConsensusDriver& driver,
                const LogAnchor& anchor, const FollowerProgress& followers)
      : node_(node), cluster_(cluster), driver_(driver), anchor_(anchor), followers_(followers) {}

  // `own` has all that the anchor does not tell.
  void publish(AppliedReport own, std::optional<Error> write_refusal);
  void publish_reports();

  // [any] These three.
  NodeView view() const;
  void send_report();
  void note_stopping() { is_stopping_ = true; }

 private:
  void complete(AppliedReport& report) const;

  const NodeRuntime& node_;
  const ClusterState& cluster_;
  const ConsensusDriver& driver_;
  const LogAnchor& anchor_;
  const FollowerProgress& followers_;
  std::atomic<bool> is_stopping_ = false;

  // Keeps reports in their order.
  std::mutex report_mutex_;
  mutable std::mutex view_mutex_;
  // Guarded by view_mutex_.
  NodeView view_;
};

}  // namespace quorate
