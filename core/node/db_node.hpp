// Runs a data node: one Raft participant with its log, the members, disk space and health, and the
// Lanes of its databases. Connects these parts, and drives them.
//
// Threads. Public members may be called from any thread and return immediately. The node's own work
// runs on the control thread, which no database holds up, and that of ConsensusDriver on the
// consensus thread. Callbacks come on any thread and must not block.
#pragma once

#include <map>
#include <mutex>

#include "core/lanes/lanes.hpp"
#include "core/node/call_handler.hpp"
#include "core/node/link_watch.hpp"
#include "core/node/log_compactor.hpp"
#include "core/node/log_scrubber.hpp"
#include "core/node/node_options.hpp"
#include "core/node/node_reads.hpp"
#include "core/services/space_keeper.hpp"
#include "core/telemetry/core_counts.hpp"

namespace quorate {

class DbNode final : public MessageReceiver,
                     public Node,
                     private ConsensusListener,
                     private HealthListener,
                     private LaneListener,
                     private WriteRouter {
 public:
  using Options = NodeOptions;
  using Answer = CallHandler::Answer;

  // Installs a completely received snapshot, if there is one, then reads the engine's metadata and
  // the log, and replays what a crash has left missing in parts of the engine. A database that is
  // too old for its log, or cannot take those entries, is repaired. Errors: io_error, corrupt (also
  // if the log is older than the database), disk_full.
  static Result<std::unique_ptr<DbNode>> open(Options options);

  // The executors must have been stopped. Completes all pending requests, with an unknown outcome
  // if the other nodes may still commit them.
  ~DbNode() override;

  void start();
  // Starts an election at once, unless there is an active leader. For callers that know that
  // no other node is about to do so.
  void campaign() { driver_.campaign(); }
  // Tells the leader that this node will stop soon, and so must not get leadership.
  void announce_stop();
  // See Lanes for these three.
  Result<void> put_back_catalog_file() { return lanes_.put_back_catalog_file(); }
  void check_catalog_file() { lanes_.check_catalog_file(); }
  void check_database_files() { lanes_.check_database_files(); }
  // Starts no more work. Then stop the executors, then destroy the node.
  void stop();

  // If this node is not the leader, the submission comes back through
  // NodeObserver::on_returned().
  void submit(Submission&& submission) override { lanes_.submit(std::move(submission)); }

  NodeReads& reads() { return reads_; }
  const NodeCatalog& catalog() const { return lanes_.catalog(); }
  // See ConsensusDriver::leased_index(). Wait for this index before reading.
  std::optional<Index> leased_index() const { return driver_.leased_index(); }
  // Gets an index to wait for before a linearizable read, or nullopt if this node is not the
  // leader.
  void read_index(std::int64_t deadline_us,
                  std::move_only_function<void(std::optional<Index>)> done);

  // Carries out the call as leader, if the client who has logged in like this may ask for it.
  // Fails with no_leader, and without any effect, if this node is not the leader.
  void serve(Call call, Answer done) { calls_.serve({}, std::move(call), std::move(done)); }

  void receive(Message message) override;
  void on_unreachable(const NodeId& node) override;

  bool leads() const { return cluster_.leads && is_elected_ && !is_log_stalled(); }
  // As of the last delivered entry.
  ConsistencyMode mode() const { return cluster_.mode; }
  // See NodeAccounts::current().
  std::shared_ptr<const Accounts> accounts() const { return accounts_.current(); }
  // Whether this node has a copy of the database that may be read.
  bool serves(DatabaseId id = kMainDatabase) const {
    return takes_part() && lanes_.table().serves(id);
  }
  // Whether all of its databases have applied the log up to here.
  // Deferred batches do not count, and asking has them written.
  bool has_applied_all(Index index) const;
  // Whether it has caught up with the log, but cannot use its copy of `main`.
  bool lacks_only_main() const { return !has_main() && is_current(lanes_.delivered().index()); }
  NodeCounts counts() const;
  NodeView view() const { return publisher_.view(); }
  ConsensusDriver::View consensus_view() const { return driver_.view(); }
  std::uint64_t views_published() const { return driver_.views_published(); }

  // The Node interface.
  const NodeId& id() const override { return node_.id(); }
  Leadership leadership() const override { return driver_.leadership(); }
  bool reaches(const NodeId& node) const override { return node_.reaches(node); }
  void send_call(const NodeId& to, Call call) override { node_.send(to, std::move(call)); }
  Index applied_index() const override { return lanes_.anchor().status().applied.index; }
  Index known_commit() const override { return driver_.known_commit(); }
  bool has_caught_up() const override {
    return has_main() && !has_stalled_lane_ && is_current(applied_index());
  }
  bool is_stalled() const override {
    return stall_watch_.is_stalled() || has_stalled_lane_ || is_log_stalled();
  }
  const std::string& cluster_id() const override { return node_.cluster_id(); }
  ClusterStatus status() const override;
  std::shared_ptr<const ClusterSettings> settings() const override { return catalog().settings(); }

 private:
  DbNode(Options options, ReplicaOptions replica, OpenedReplica opened, LanesStart lanes);
  LaneOptions lane_options();

  // Called on the consensus thread.
  void on_committed(Committed committed) override;
  void on_leadership(Leadership leadership) override;
  void on_log_failure(Error error) override;
  void on_snapshot_wanted(NodeId leader, SnapshotOffer offer) override;
  void on_other_instance(NodeId node, Instance instance) override;
  void on_log_conflict() override;
  bool check_stalled() override;
  bool check_main_stalled();
  void on_cluster_change() override;
  void follow_cluster();
  bool is_voter_in(const Membership& membership) const;
  std::size_t unapplied_bytes() const override { return lanes_.unapplied_bytes(); }
  std::size_t waiting_bytes() const override { return lanes_.waiting_bytes(); }

  // Called on any thread.
  void wake() override;
  void report_progress() override { publisher_.send_report(); }
  void check_log() override;
  void yield_leadership() override;
  void on_lane_applied(DatabaseId database) override { options_.observer.on_applied(database); }
  void on_lane_down(const DatabaseInfo& database, NodeState state, const Error& why) override {
    options_.observer.on_database_down(id(), database, state, why);
  }
  void on_node_down(NodeState state, Error why) override;
  void give_back(std::vector<Submission> submissions) override {
    options_.observer.on_returned(std::move(submissions));
  }
  bool has_arrivals() const override { return false; }
  bool is_log_stalled() const;
  bool takes_part() const;
  bool has_main() const;
  // Whether the node takes part, and the leader has committed little after this index.
  bool is_current(Index index) const;
  // Returns false if the lane of `main` has to get the message.
  bool take(Message& message);

  // Called on the control thread.
  void on_down(NodeState state, Error why) override;
  void on_detail() override { publish(); }
  void take_leadership(Leadership leadership);
  void take_reports();
  void advance();
  void sweep();
  void make_room();
  void publish();
  std::optional<Error> write_refusal() const;

  // Its engine and snapshots have moved to their lane.
  const Options options_;
  NodeRuntime node_;
  ClusterState cluster_;
  NodeAccounts accounts_;
  NodeHealth health_;
  FollowerProgress followers_;
  ConsensusDriver driver_;
  LeadershipTransfer transfer_;
  MembershipManager members_;
  SpaceKeeper space_;
  Lanes lanes_;
  // Watches the lane of `main`, which shares its disk with the log.
  StallWatch& stall_watch_;
  std::atomic<bool> has_stalled_lane_ = false;
  // Used only on the consensus thread.
  std::int64_t lanes_checked_us_ = 0;
  LinkWatch links_;
  ViewPublisher publisher_;
  NodeReads reads_;
  LogCompactor compactor_;
  LogScrubber scrubber_;
  StateChanges state_changes_;
  CallHandler calls_;
  const std::shared_ptr<Outbox> outbox_;
  std::int64_t last_report_us_ = 0;
  // These two are as the consensus thread knows them.
  std::atomic<bool> is_elected_ = false;
  std::atomic<bool> is_voter_ = false;
  std::mutex arrived_mutex_;
  // Guarded by arrived_mutex_. Reports wait for the next sweep, because each commit may bring some.
  std::map<NodeId, AppliedReport> arrived_;
};

}  // namespace quorate
