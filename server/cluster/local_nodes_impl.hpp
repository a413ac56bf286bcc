// The implementation of LocalNodes, shared by its two source files.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "core/node/db_node.hpp"
#include "core/node/witness_node.hpp"
#include "core/runtime/growing_pool.hpp"
#include "core/runtime/thread_executor.hpp"
#include "core/telemetry/repeated_events.hpp"
#include "server/cluster/cluster_files.hpp"
#include "server/cluster/cluster_log.hpp"
#include "server/cluster/local_nodes.hpp"
#include "server/cluster/node_file_watch.hpp"

namespace quorate {

// A running node and its threads. The order matters: the threads are destroyed before the node that
// they work for.
struct Runtime {
  // Last log entry when the node was opened.
  Position last_log;
  // Exactly one of these is set.
  std::unique_ptr<DbNode> node;
  std::unique_ptr<WitnessNode> witness;
  std::unique_ptr<NodeFileWatch> watch;
  std::unique_ptr<ThreadExecutor> consensus;
  std::unique_ptr<ThreadExecutor> writer;
  std::unique_ptr<GrowingPool> readers;
  std::unique_ptr<GrowingPool> lanes;
  std::unique_ptr<ThreadExecutor> lane_timers;

  void start() {
    if (node) node->start();
    if (witness) witness->start();
  }
  void stop() {
    if (node) node->stop();
    if (witness) witness->stop();
  }
  void stop_threads() {
    if (consensus) consensus->stop();
    if (writer) writer->stop();
    if (lane_timers) lane_timers->stop();
    if (lanes) lanes->stop();
    if (readers) readers->stop();
  }
};

// Returns the NodeStatus::state of a node that could not be opened.
inline std::string state_of(ErrorCode code) {
  return code == ErrorCode::quarantined ? "quarantined" : "failed";
}

struct LocalNodes::Impl {
  Impl(ClusterConfig given, LocalTransport& given_transport);

  const NodeConfig& node_config(const std::string& id) const {
    return *std::ranges::find(config.nodes, id, &NodeConfig::id);
  }

  // Otherwise this process runs one node of a cluster of processes, and ClusterMember makes it a
  // member.
  bool has_whole_cluster() const { return config.member.id.empty(); }

  Result<void> open_node(const std::string& id);
  Result<void> replace_damaged_log(const NodeConfig& node, NodeFiles& files);
  Result<Runtime> open_data_node(const NodeConfig& node, NodeFiles files);
  Result<Runtime> open_witness(const NodeConfig& node, NodeFiles files);
  void stop_node(const std::string& id, const std::string& state, const std::string& detail);
  void wait_until_applied();
  void stop_all();
  void replace(const NodeId& id, NodeState state, const Error& why);
  bool is_stuck(const std::string& id, const std::string& why);
  void give_up(const std::string& id, const std::string& why);
  // Requires the mutex.
  void elect_at_once();
  void try_again(const std::string& id, std::chrono::milliseconds delay);
  Result<void> start_node(const std::string& id);
  // Requires the mutex.
  void join_once(const std::string& id);
  void join_later(const std::string& id);
  void join(const std::string& id);
  std::optional<Membership> committed_membership();
  ConsistencyMode mode();
  void log_changes();

  ClusterConfig config;
  LocalTransport& transport;
  // Runs the coordinator's timers and restarts nodes.
  ThreadExecutor executor;
  // Of calls that were served for other processes.
  RepeatedEvents failures;
  std::unique_ptr<MultiDbCoordinator> coordinator;
  // Used only on the executor.
  ClusterLog log;

  // Why a node was last quarantined, and how far it had applied the log.
  struct Failure {
    Index applied = 0;
    std::string why;
    bool operator==(const Failure&) const = default;
  };

  // Guards all members below. Held while a node is opened or stopped, so only one is at a time.
  std::mutex mutex;
  // Nodes that are up.
  std::map<std::string, Runtime> runtimes;
  std::set<std::string> joining;
  // Nodes that have lost their log while they ran. They stay down, and create no new one.
  std::set<std::string> without_log;
  std::map<std::string, Failure> last_quarantine;
  // The members that each node knew when it was stopped.
  std::map<std::string, Membership> last_members;
  bool stopped = false;
};

}  // namespace quorate
