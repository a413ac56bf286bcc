// State that the components of a node share: its identity, its progress, and its connection to the
// other nodes.
//
// Threads: members marked [any] may be used on any thread, all others only on the node's writer
// thread.
#pragma once

#include <atomic>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/cluster/accounts.hpp"
#include "core/node/follower_progress.hpp"
#include "core/node/held_batch.hpp"
#include "core/node/node.hpp"
#include "core/node/stall_watch.hpp"
#include "core/storage/replicated_engine.hpp"
#include "core/storage/snapshot_store.hpp"
#include "core/storage/space_reserve.hpp"
#include "core/wire/batch_codec.hpp"

namespace quorate {

struct NodeOptions {
  NodeConfig node;
  CoreLimits limits;
  Timing timing;
  // As leader: lets dual_write continue without data nodes that are gone.
  bool dual_write_degrade = false;
  // Where this process serves clients.
  std::string api_url = {};
  // The content is not trusted and must be replaced, see NodeState::repairing.
  bool repair = false;
  // Another program may have changed the content since this node last had it.
  bool is_altered = false;
  // The content is the only copy, and counts as right even where it does not match its checksums.
  bool trusts_content = false;
  // Set by DbNode::open(), see ContentReport::copied_at.
  Index copied_at = 0;
  // Every member runs in this process, and so the same release.
  bool hosts_all_members = false;
  // See ClusterConfig::keeps_format.
  bool keeps_format = false;
  std::string engine_name;
  // See ReplicatedEngine::version().
  std::string engine_version = {};
  // Its database must have metadata.
  std::unique_ptr<ReplicatedEngine> engine;
  std::unique_ptr<LogStore> log;
  std::unique_ptr<SnapshotStore> snapshots;
  // Null: free disk space is not checked.
  std::shared_ptr<SpaceReserve> space = {};
  Executor& consensus;
  Executor& writer;
  Executor& readers;
  Transport& transport;
  NodeObserver& observer;
  // Size of the changes that one log entry holds, approximately.
  std::size_t part_bytes = 4UL * 1024 * 1024;
  // Tests only.
  std::optional<Rule> broken = {};
  // Tests only. Stands for the CPU time of the writer thread.
  std::function<std::int64_t()> writer_cpu_us = {};
};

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
  TimeUs now = 0;
};

// What the components ask of the node that connects them.
class NodeActions {
 public:
  virtual ~NodeActions() = default;
  // [any] See DbNode::submit().
  virtual void submit(Submission&& submission) = 0;
  // Stops taking part in the cluster. The node is then closed, and reopened if that helps.
  virtual void go_down(NodeState state, Error why) = 0;
  // Applies committed entries and starts the next write, as far as possible.
  virtual void turn() = 0;
};

class NodeContext {
 public:
  NodeContext(NodeOptions given, NodeActions& node, std::string cluster, Instance own_instance)
      : options(std::move(given)),
        actions(node),
        cluster_id(std::move(cluster)),
        instance(own_instance) {}

  // [any]
  const NodeId& id() const { return options.node.id; }
  // [any]
  bool keeps(Rule rule) const { return options.broken != rule; }
  // [any]
  bool reaches(const NodeId& node) const { return options.transport.is_reachable(node); }
  // [any]
  std::int64_t now_us() const { return options.writer.now_us(); }
  // [any]
  void send(const NodeId& to, MessageBody body) const;
  // [any]
  void submit(Submission&& submission) const { actions.submit(std::move(submission)); }

  // [any] Counts a write from another node that waits for the writer thread, until the result is
  // destroyed. Null for other messages.
  std::shared_ptr<void> count_arrival(const MessageBody& body);
  bool has_arrivals() const { return *arrivals_ != 0; }

  // [any] Runs the task on the writer thread, unless the node has stopped by then.
  template <typename Task>
  void post(Task task) {
    options.writer.post([this, task = std::move(task)]() mutable {
      if (!stopped) task();
    });
  }

  bool is_running() const { return state == NodeState::running; }
  bool is_up() const { return is_running() || state == NodeState::repairing; }
  // Goes down as quarantined or failed, depending on the error.
  void go_down(Error why) const;

  // Writes a part of a batch to the copy, on top of the parts before it, which must be held. On
  // failure, nothing is held.
  Result<void> hold(BatchRecord record);

  std::vector<NodeId> other_members() const;
  // The other nodes that must take part in dual_write.
  std::vector<NodeId> dual_write_nodes() const;
  // As leader: for how long this node has not reported.
  std::int64_t silence_us(const NodeId& member) const;
  // As leader: whether this node has reported that its disk is nearly full.
  bool is_short_of_space(const NodeId& member) const;
  // As leader: whether this peer was heard from within an election timeout.
  bool in_contact(const Raft::PeerView& peer) const;

  // What operators should know about this node, by what it is about. An empty text withdraws the
  // previous one. While the node is not up, only the text about its state is shown.
  enum class Topic : std::uint8_t { state, copies, indexes, log, snapshot, space, upgrade };
  void explain(Topic topic, std::string text);

  // Shows the current state to other threads. Must come before any response to a client, whose next
  // request may depend on it.
  void publish();
  void publish_reports();
  void publish_refusal(std::optional<Error> refusal);
  // [any]
  NodeView view() const;
  // [any] The users and tokens, as of the last applied entry.
  std::shared_ptr<const Accounts> accounts() const;
  std::uint64_t accounts_version() const { return accounts_version_; }
  void set_accounts(Accounts accounts);
  // Replaces rights that were given by older accounts than this node's. Error: not_permitted, if
  // the client could not log in any more.
  Result<void> decide(SharedValue<Rights>& rights, const SharedValue<Login>& login) const;

  // [any] Except for the engine, which has its own rules.
  NodeOptions options;
  NodeActions& actions;
  // [any]
  const std::string cluster_id;
  // [any]
  const Instance instance;
  // [any]
  std::unique_ptr<ConsensusDriver> driver;

  // [any]
  std::atomic<bool> stopped = false;
  // [any]
  std::atomic<bool> leads = false;
  // [any] Whether this node has content that may be read.
  std::atomic<bool> serves = false;
  // [any] As of the last applied entry.
  std::atomic<ConsistencyMode> mode = ConsistencyMode::quorum;
  // [any]
  std::atomic<Index> applied_index = 0;
  // [any] Clients have been told that this entry is committed. Reads wait until it is applied.
  std::atomic<Index> answered_index = 0;
  // [any] It receives a snapshot, because the leader has compacted the entries that it lacks.
  std::atomic<bool> fetches_snapshot = false;
  // [any] Its process has been told to stop.
  std::atomic<bool> is_stopping = false;
  // [any]
  FollowerProgress followers;
  StallWatch stall_watch;

  NodeState state = NodeState::running;
  // Why the node is not running, or what else is wrong with it. See explain().
  std::string detail;
  Leadership leadership;
  // As of `applied`.
  Membership membership;
  Position applied;
  // Committed entries, in log order.
  std::deque<Entry> to_apply;
  // Up to this index, the database survives a power failure without the log.
  Index durable = 0;
  std::optional<HeldBatch> held;
  // On the leader: the latest report of every other node.
  std::map<NodeId, AppliedReport> reports;
  // When each of them last reported.
  std::map<NodeId, std::int64_t> reported_us;
  // When this node last became the leader, or ceased to be it.
  std::int64_t leadership_since_us = 0;
  // On the leader: the index up to which each other log is known to match.
  std::map<NodeId, Index> matches;
  // The next progress report to the leader must not be delayed.
  bool report_due = false;

 private:
  std::map<Topic, std::string> explanations_;
  mutable std::mutex view_mutex_;
  // Guarded by view_mutex_.
  NodeView view_;
  // Guarded by view_mutex_.
  std::shared_ptr<const Accounts> accounts_ = std::make_shared<const Accounts>();
  // Set after accounts_.
  std::atomic<std::uint64_t> accounts_version_ = 0;
  const std::shared_ptr<std::atomic<std::size_t>> arrivals_ =
      std::make_shared<std::atomic<std::size_t>>(0);
};

// Whether this member must take part in dual_write.
bool counts_for_dual_write(const Member& member);

}  // namespace quorate
