// Runs a data node: one Raft participant with its log, the members, accounts, disk space and
// health, the Replica of `main`, and the Lanes of the other databases. Connects these parts, and
// drives them.
//
// Threads. Members marked [any] may be called from any thread and return immediately. Everything
// else runs on the node's writer executor (the engine's only writer) or, inside ConsensusDriver, on
// its consensus executor. Queries run on the reader executor. Callbacks come on one of these three
// and must not block.
//
// A write on the leader: WritePipeline runs the transaction and proposes its changes, LogApplier
// commits it in log order, and then the client gets the response.
#pragma once

#include <set>

#include "core/host/space_keeper.hpp"
#include "core/lanes/lanes.hpp"
#include "core/legacy/format_switch.hpp"
#include "core/node/call_handler.hpp"
#include "core/node/log_compactor.hpp"
#include "core/node/log_scrubber.hpp"
#include "core/node/node_options.hpp"
#include "core/node/node_reads.hpp"
#include "core/replica/replica.hpp"
#include "core/telemetry/core_counts.hpp"

namespace quorate {

class DbNode final : public MessageReceiver,
                     public Node,
                     private ConsensusListener,
                     private HealthListener,
                     private LaneListener,
                     private NodeLoop,
                     private ReplicaListener,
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

  // [any]
  void start();
  // [any] Starts an election at once, unless there is an active leader. For callers that know that
  // no other node is about to do so.
  void campaign() { driver_.campaign(); }
  // [any] Tells the leader that this node will stop soon, and so must not get leadership.
  void announce_stop();
  // [any] Starts no more work. Then stop the executors, then destroy the node.
  void stop();

  // [any] If this node is not the leader, the submission comes back through
  // NodeObserver::on_returned().
  void submit(Submission&& submission) override;

  // [any]
  NodeReads& reads() { return reads_; }
  // [any]
  const NodeCatalog& catalog() const { return lanes_.catalog(); }
  // [any] See ConsensusDriver::leased_index(). Wait for this index before reading.
  std::optional<Index> leased_index() const { return driver_.leased_index(); }
  // [any] Gets an index to wait for before a linearizable read, or nullopt if this node is not the
  // leader.
  void read_index(std::int64_t deadline_us,
                  std::move_only_function<void(std::optional<Index>)> done);

  // [any] Carries out the call as leader, if the client who has logged in like this may ask for it.
  // Fails with no_leader, and without any effect, if this node is not the leader.
  void serve(Call call, Answer done) { calls_.serve(std::move(call), std::move(done)); }

  // [any]
  void receive(Message message) override;
  // [any]
  void on_unreachable(const NodeId& node) override;

  // [any]
  bool leads() const { return cluster_.leads && is_elected_ && !is_stalled(); }
  // As of the last applied entry.
  ConsistencyMode mode() const { return cluster_.mode; }
  // As of the last applied entry.
  std::shared_ptr<const Accounts> accounts() const { return accounts_.current(); }
  // [any] The version of accounts(), which costs less.
  std::uint64_t accounts_version() const { return accounts_.version(); }
  // Whether this node has content that may be read.
  bool serves() const { return publisher_.serves() && !is_stalled(); }
  // [any] The same for one database.
  bool serves(DatabaseId id) const {
    return serves() && (id == kMainDatabase || lanes_.serves(id));
  }
  // [any] Whether all of its databases have applied the log up to here.
  bool has_applied_all(Index index) const;
  // [any] Whether writes wait for the switch to pages, as far as this node knows.
  bool stops_writes() const { return switch_.stops_writes(); }
  NodeCounts counts() const;
  NodeView view() const { return publisher_.view(); }
  ConsensusDriver::View consensus_view() const { return driver_.view(); }
  std::uint64_t views_published() const { return driver_.views_published(); }

  // The Node interface, all [any].
  const NodeId& id() const override { return node_.id(); }
  Leadership leadership() const override { return driver_.leadership(); }
  bool reaches(const NodeId& node) const override { return node_.reaches(node); }
  void send_call(const NodeId& to, Call call) override { node_.send(to, std::move(call)); }
  Index applied_index() const override { return replica_.applied_index(); }
  Index known_commit() const override { return driver_.known_commit(); }
  bool has_caught_up() const override;
  bool is_stalled() const override;
  const std::string& cluster_id() const override { return node_.cluster_id(); }
  ClusterStatus status() const override;

 private:
  DbNode(Options options, ReplicaOptions replica, OpenedReplica opened, LanesStart lanes);
  ReplicaHost replica_host();
  LaneOptions lane_options();

  // Called on the consensus thread.
  void on_committed(Committed committed) override;
  void on_leadership(Leadership leadership) override;
  void on_log_failure(Error error) override;
  void on_snapshot_wanted(NodeId leader, SnapshotOffer offer) override;
  void on_other_instance(NodeId node, Instance instance) override;
  void on_log_conflict() override;
  bool check_stalled() override;
  std::size_t unapplied_bytes_of_others() const override { return lanes_.unapplied_bytes(); }
  std::size_t memory_of_others() const override { return lanes_.waiting_bytes(); }

  // Called on any thread.
  void on_lane_drained() override;
  void on_lane_applied(DatabaseId database) override { options_.observer.on_applied(database); }
  void on_lane_down(const DatabaseInfo& database, NodeState state, const Error& why) override {
    options_.observer.on_database_down(id(), database, state, why);
  }
  void on_catalog_down(NodeState state, Error why) override;

  // Called by the replica, and by the node's other parts.
  void advance() override;
  void advance_at(Index index) override;
  void give_back(std::vector<Submission> submissions) override {
    options_.observer.on_returned(std::move(submissions));
  }
  bool has_arrivals() const override { return calls_.has_arrivals(); }
  void on_down(NodeState state, Error why) override;
  void on_detail() override { publish(); }
  void on_progress(Position applied) override;
  void on_comparison() override { scrubber_.start(); }
  void on_mode(ConsistencyMode mode) override;
  void on_membership(const Membership& membership) override;
  void on_accounts(Accounts accounts) override { accounts_.set(std::move(accounts)); }

  void publish() { publisher_.publish(replica_.digest()); }
  void take_leadership(Leadership leadership, Index leader_commit);
  void sweep();
  void pass_others();
  void advance_transfer();
  void look_at_lanes(std::int64_t now_us);
  void lend_snapshot(const NodeId& from, SnapshotRequest& request);
  void make_room();
  std::optional<Error> write_refusal() const;

  void report_progress(bool now);
  void take(const NodeId& from, MessageBody& body);
  void take_report(const NodeId& from, AppliedReport& report);

  // Its engine and snapshots have moved to the replica.
  const Options options_;
  NodeRuntime node_;
  ClusterState cluster_;
  NodeAccounts accounts_;
  NodeHealth health_;
  StallWatch stall_watch_;
  FollowerProgress followers_;
  ConsensusDriver driver_;
  ViewPublisher publisher_;
  LeadershipTransfer transfer_;
  MembershipManager members_;
  SpaceKeeper space_;
  Replica replica_;
  Lanes lanes_;
  NodeReads reads_;
  LogCompactor compactor_;
  LogScrubber scrubber_;
  DatabaseCalls database_calls_;
  CallHandler calls_;
  FormatSwitch switch_;
  // Nodes that have become unreachable since their last report.
  std::set<NodeId> gone_;
  std::int64_t last_report_us_ = 0;
  // The last entry that the replica has been given.
  Index taken_ = 0;
  // [any] As the consensus thread knows it. The writer thread may be busy for long.
  std::atomic<bool> is_elected_ = false;
};

}  // namespace quorate
