// One open database on one node. It feeds its Replica entries, messages and the time, on a strand
// of its own. If the replica fails or receives a snapshot, this lane goes down and is opened again.
//
// Threads: members marked [any] may be called from any thread while a LaneRuntime::use() is held,
// and return immediately. Everything else runs on the strand.
#pragma once

#include <atomic>

#include "core/lanes/lane_feed.hpp"
#include "core/lanes/lane_opener.hpp"
#include "core/lanes/lane_reports.hpp"
#include "core/lanes/lane_space.hpp"

namespace quorate {

// Opens and closes lanes. Called on a lane's strand.
class LaneOwner {
 public:
  virtual ~LaneOwner() = default;
  // Hands the lane out no more and returns true, if `is_idle` holds while nobody can get at it.
  virtual bool retire(DatabaseId id, const std::function<bool()>& is_idle) = 0;
  // The lane has gone down, and must not be handed out any more.
  virtual void on_down(DatabaseId id, NodeState state, const Error& why) = 0;
  // The lane is being repaired, and no node has a sound copy. Called again and again.
  virtual void on_unusable(DatabaseId id, const std::string& why) = 0;
  // Nothing uses the lane any more. Destroys it.
  virtual void destroy(DatabaseId id) = 0;
};

class Lane final : private HealthListener,
                   private NodeLoop,
                   private ReplicaListener,
                   private WriteRouter,
                   private MemberChanges {
 public:
  // Between two sweeps of a lane that has no work.
  static constexpr std::int64_t kIdleSweepUs = 2'000'000;

  // `proposed`: the last entry that an earlier lane of this database has proposed.
  Lane(const LaneServices& services, LaneOwner& owner, LaneRuntime& runtime, OpenedLane opened,
       Position proposed);
  // Completes all pending requests, like ~DbNode().
  ~Lane() override;

  // Earlier lanes have had the entries up to `given`, and `backlog` has those after it.
  void start(Index given, std::vector<LaneDelivery> backlog);
  // [any] For the end of the node. Interrupts reads, and runs no more writes.
  void stop();

  // --- from the node, all [any] ---

  // Calls must not overlap, and come in log order.
  void give(LaneDelivery delivery);
  void receive(NodeId from, MessageBody body);
  void on_unreachable(const NodeId& node);
  void set_mode(ConsistencyMode mode) { cluster_.mode = mode; }
  void set_limit(std::uint64_t max_bytes) { space_.set_limit(max_bytes); }
  // Makes it look at the ClusterNews, and at what it has been asked.
  void wake();
  // Has it flush once it has applied this index, and tell the CatalogCheckpoints.
  void flush_through(Index index);
  // Has it write its deferred batches soon.
  void hurry_deferred() { replica_.hurry_deferred(); }
  // Asks it to close at its next idle moment, or takes that back.
  void ask_to_close(bool must_close);
  // The database has been deleted. Takes effect after the entries before that.
  void drop();
  // The leader's log lacks the entries that this node needs next.
  void fetch_snapshot(NodeId leader, Index at_least);
  // [consensus thread] See CulpritWatch::check().
  bool check_culprit(bool is_stalled) { return replica_.check_culprit(is_stalled); }

  // --- requests, all [any] ---

  void submit(Submission&& submission) override;
  // Takes a write that was sent to this node as the leader of `term`, or as any leader if that is
  // 0.
  void submit_forwarded(Submission submission, Term term);
  void find_key(std::string key, std::move_only_function<void(Result<CallResponse>)> done);
  void verify(std::int64_t deadline_us, ReplicaVerifier::Done done, bool can_wait = false);
  ReadService& reads() { return replica_.reads(); }
  // A read waits at least for this index, so that none sees less than before the lane was opened.
  Index readable_from() const { return record_.last.index; }

  // --- state, all [any] ---

  Index applied_index() const { return replica_.applied_index(); }
  Index own_index() const { return replica_.own_index(); }
  std::uint64_t size_bytes() const { return size_bytes_; }
  std::size_t queued_writes() const { return replica_.queued_writes(); }
  std::size_t streams() const { return replica_.streams(); }
  // Whether a transaction has a snapshot here.
  bool keeps_moments() const { return replica_.keeps_moments(); }
  // See ReplicaVerifier::is_disputed().
  bool is_disputed() const { return replica_.is_disputed(); }
  // See WriteScheduler::busy_until_us().
  std::optional<std::int64_t> busy_until_us() const;

  // The last entry that is in its engine.
  Index stored_index() const { return replica_.stored_index(); }
  // Only on the strand.
  Digest digest() const { return replica_.digest(); }

 private:
  static constexpr std::int64_t kNotBusy = -1;

  void advance() override;
  void advance_at(Index index) override;
  void on_down(NodeState state, Error why) override;
  void on_detail() override { role_.on_change(parts_); }
  void on_progress(Position applied) override;
  void on_comparison() override { role_.on_comparison(); }
  void give_back(std::vector<Submission> submissions) override {
    services_.router.give_back(std::move(submissions));
  }
  bool has_arrivals() const override { return arrivals_.sum() != 0; }
  Result<Membership> changed(const ClusterState& cluster, const MemberCall& change) const override {
    return services_.members.changed(cluster, change);
  }
  bool holds_writes() const override;

  ReplicaServices replica_services();
  void read_news();
  void update_leads();
  void confirm_start();
  void take(const NodeId& from, MessageBody& body);
  bool flush();
  void sweep();
  void arm_sweep();
  void make_room();
  void repair(std::int64_t now_us);
  void end_abandoned_batch();
  bool is_idle() const;
  void close_if_idle();
  void wind_down();

  const LaneServices& services_;
  LaneOwner& owner_;
  LaneRuntime& runtime_;
  LaneRole& role_;
  const NodeRuntime& node_;
  // As of the opening.
  const DatabaseRecord record_;
  const ReplicaStart start_;
  const Position proposed_;
  ClusterState cluster_;
  NodeHealth health_;
  const bool was_trusted_ = health_.is_running();
  SpaceKeeper disks_;
  LaneSpace space_;
  Replica replica_;
  LaneFeed feed_;
  LaneReports reports_;
  const LaneParts parts_{
      .replica = replica_, .cluster = cluster_, .health = health_, .disks = disks_};

  // [any]
  SharedCount arrivals_;
  std::atomic<Index> flush_through_ = 0;
  std::atomic<bool> must_close_ = false;
  std::atomic<std::int64_t> busy_until_us_ = kNotBusy;
  std::atomic<std::uint64_t> size_bytes_ = 0;

  std::uint64_t news_number_ = 0;
  // The catalog has come far enough to tell that `start_` is a position of this log.
  bool is_start_confirmed_ = false;
  bool is_closing_ = false;
  // When the next sweep is due.
  std::int64_t sweep_us_ = std::numeric_limits<std::int64_t>::max();
  std::int64_t flush_not_before_us_ = 0;
  // When it last asked a node for a snapshot; nullopt if it has not.
  std::optional<std::int64_t> asked_us_;
};

}  // namespace quorate
