// Shows the state of a node's writer thread to other threads.
//
// Threads: members marked [any] may be called from any thread and return immediately, the others
// only on the writer thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "core/host/cluster_state.hpp"
#include "core/host/consensus.hpp"
#include "core/host/node_health.hpp"
#include "core/host/node_runtime.hpp"
#include "core/node/follower_progress.hpp"
#include "core/runtime/executor.hpp"
#include "core/storage/space_reserve.hpp"

namespace quorate {

// The node's state as other threads see it.
struct NodeView {
  Leadership leadership;
  NodeState state = NodeState::running;
  std::string detail;
  ConsistencyMode mode = ConsistencyMode::quorum;
  std::string cluster_id;
  std::string engine_name;
  std::string engine_version;
  std::string api_url;
  Position applied;
  Digest digest;
  // On its disk; 0 if it is not known.
  std::uint64_t free_bytes = 0;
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
  bool is_stopping = false;
  // See AppliedReport for these two.
  bool fetches_databases = false;
  bool lacks_databases = false;
  TimeUs now = 0;
};

class ViewPublisher {
 public:
  ViewPublisher(const NodeRuntime& node, const ClusterState& cluster, const NodeHealth& health,
                const Consensus& consensus, SpaceReserve* reserve,
                const FollowerProgress& followers, const Executor& log_thread, std::string api_url)
      : node_(node),
        cluster_(cluster),
        health_(health),
        consensus_(consensus),
        reserve_(reserve),
        followers_(followers),
        log_thread_(log_thread),
        api_url_(std::move(api_url)) {}

  // Must come before any response to a client, whose next request may depend on it.
  void publish(const Digest& digest);
  void publish_reports();
  void publish_shortages(std::optional<Error> refusal, bool fetches_databases,
                         bool lacks_databases);

  // [any]
  NodeView view() const;
  // [any] Whether this node has data that may be read.
  bool serves() const { return serves_; }
  // [any] Whether its process has been told to stop.
  bool is_stopping() const { return is_stopping_; }
  // [any]
  void note_stopping() { is_stopping_ = true; }

 private:
  const NodeRuntime& node_;
  const ClusterState& cluster_;
  const NodeHealth& health_;
  const Consensus& consensus_;
  SpaceReserve* const reserve_;
  const FollowerProgress& followers_;
  const Executor& log_thread_;
  const std::string api_url_;
  std::atomic<bool> serves_ = false;
  std::atomic<bool> is_stopping_ = false;

  mutable std::mutex view_mutex_;
  // Guarded by view_mutex_.
  NodeView view_;
};

}  // namespace quorate
