#include "core/lanes/lane.hpp"

#include <utility>

namespace quorate {
namespace {

// Between two sweeps of a lane that is being repaired or closed, and of one that has other work.
// Dozens of lanes may have work at the same time.
constexpr std::int64_t kUrgentSweepUs = 25'000;
constexpr std::int64_t kBusySweepUs = 100'000;
constexpr std::int64_t kWindDownUs = 1'000;
constexpr std::int64_t kAskForCopyUs = 200'000;
constexpr std::int64_t kFlushAgainUs = 200'000;

}  // namespace

Lane::Lane(const LaneServices& services, LaneOwner& owner, LaneRuntime& runtime, OpenedLane opened,
           Position proposed)
    : services_(services),
      owner_(owner),
      runtime_(runtime),
      role_(runtime.role()),
      node_(runtime.node()),
      record_(std::move(opened.record)),
      start_(opened.start),
      proposed_(proposed),
      cluster_(node_),
      health_(opened.repairs() ? NodeState::repairing : NodeState::running, *this),
      disks_(node_, cluster_, runtime, services.reserve),
      space_(disks_, *opened.replica.engine),
      replica_(replica_services(), std::move(opened.replica), start_),
      feed_(runtime, services.delivered, health_, *this, replica_, start_.applied.index),
      reports_(node_, cluster_, health_, replica_),
      size_bytes_(replica_.size_bytes()) {
  cluster_.applied = start_.applied;
  health_.explain(NodeHealth::Topic::state, opened.repair_reason);
  role_.on_change(parts_);
}

ReplicaServices Lane::replica_services() {
  return {.node = node_,
          .cluster = cluster_,
          .accounts = services_.accounts,
          .health = health_,
          .stall_watch = role_.stall_watch(),
          .consensus = runtime_,
          .loop = *this,
          .router = *this,
          .listener = *this,
          .members = *this,
          .write_space = space_,
          .entry_space = disks_,
          .reserve = services_.reserve};
}

Lane::~Lane() {
  // No other node could replace them.
  if (was_trusted_ && is_only_data_node(cluster_.membership, node_.id()))
    replica_.put_back_files_on_close();
  std::vector<Submission> untouched = replica_.close_writes();
  replica_.close_reads(database_not_open(node_.id(), "The database was closed. Retry shortly."));
  if (!untouched.empty()) services_.router.give_back(std::move(untouched));
}

void Lane::start(Index given, std::vector<LaneDelivery> backlog) {
  const Index stored = start_.applied.index;
  if (health_.is_running() && stored < given)
    feed_.catch_up({.after = std::max(stored, start_.log_base), .last = given});
  for (LaneDelivery& delivery : backlog) feed_.take(std::move(delivery));
  sweep();
}

void Lane::stop() {
  cluster_.leads = false;
  replica_.stop(
      {.code = ErrorCode::shutting_down, .message = "Node " + node_.id() + " has stopped."});
}

// --- events from other threads ---

void Lane::give(LaneDelivery delivery) {
  feed_.expect(delivery.entry.index);
  node_.post([this, delivery = std::move(delivery)]() mutable {
    cluster_.matches = std::move(delivery.matches);
    feed_.take(std::move(delivery));
    feed_.feed();
    // While nobody else waits, the client hears of it first.
    if (cluster_.leads && replica_.queued_writes() == 0 && replica_.has_entries())
      replica_.answer_before_applying();
    advance();
  });
}

void Lane::receive(NodeId from, MessageBody body) {
  node_.post([this, from = std::move(from), body = std::move(body)]() mutable {
    {
      // The message must see the latest entries, and find the lane open.
      const SharedCount::Share use = runtime_.use();
      advance();
    }
    if (!is_closing_) take(from, body);
    advance();
  });
}

void Lane::take(const NodeId& from, MessageBody& body) {
  if (auto* report = std::get_if<AppliedReport>(&body))
    return reports_.take_of_lane(from, std::move(*report));
  std::visit(
      [&](auto& message) {
        if constexpr (requires { replica_.handle(from, message); }) replica_.handle(from, message);
      },
      body);
}

void Lane::on_unreachable(const NodeId& node) {
  node_.post([this, node] {
    reports_.on_unreachable(node);
    if (!is_closing_) replica_.on_unreachable(node);
    advance();
  });
}

void Lane::wake() {
  node_.post([this] { advance(); });
}

void Lane::advance_at(Index index) {
  services_.delivered.when_reached(index, node_.now_us() + to_us(node_.timing().prepare_timeout),
                                   [this, use = runtime_.use()](const Result<void>&) { wake(); });
}

void Lane::flush_through(Index index) {
  flush_through_ = index;
  wake();
}

void Lane::ask_to_close(bool must_close) {
  must_close_ = must_close;
  if (must_close) wake();
}

void Lane::drop() {
  node_.post([this] { health_.go_down(NodeState::removed, database_gone()); });
}

void Lane::fetch_snapshot(NodeId leader, Index at_least) {
  node_.post([this, leader = std::move(leader), at_least] {
    if (!is_closing_) replica_.fetch_snapshot(leader, at_least, true);
  });
}

void Lane::submit(Submission&& submission) {
  replica_.submit(std::move(submission));
}

void Lane::submit_forwarded(Submission submission, Term term) {
  node_.post([this, term, arrival = arrivals_.add(), submission = std::move(submission)]() mutable {
    read_news();
    if (cluster_.leads && (term == 0 || term == cluster_.leadership.term))
      return submit(std::move(submission));
    const WriteCall call{.transaction = std::move(submission.transaction),
                         .since = submission.since};
    submission.done(replica_.outcome_of_copies(call, term));
  });
}

void Lane::find_key(std::string key, std::move_only_function<void(Result<CallResponse>)> done) {
  node_.post([this, key = std::move(key), done = std::move(done)]() mutable {
    read_news();
    done(cluster_.leads ? replica_.state_of_key(key) : fail(not_leader(node_.id())));
  });
}

void Lane::verify(std::int64_t deadline_us, ReplicaVerifier::Done done, bool can_wait) {
  replica_.verify(deadline_us, std::move(done), can_wait);
}

std::optional<std::int64_t> Lane::busy_until_us() const {
  const std::int64_t until_us = busy_until_us_;
  return until_us == kNotBusy ? std::nullopt : std::optional(until_us);
}

// --- the main loop: every event ends in advance() ---

void Lane::advance() {
  role_.stall_watch().beat();
  if (is_closing_) return;
  read_news();
  confirm_start();
  feed_.feed();
  const Index before = cluster_.applied.index;
  if (!replica_.apply_decided() || is_closing_) return;
  feed_.release_applied();
  // There may be more to read back from the log.
  feed_.feed();
  if (cluster_.applied.index != before) {
    update_leads();
    replica_.resume_waiting();
  }
  if (reports_.take_due()) role_.report(node_, parts_);
  role_.on_applied(parts_);
  // A leadership transfer also waits for a statement that is still running.
  if (replica_.queued_writes() != 0 && busy_until_us_ == kNotBusy) busy_until_us_ = 0;
  replica_.run_writes();
  if (is_closing_) return;

  const std::int64_t busy_until = replica_.busy_until_us().value_or(kNotBusy);
  if (busy_until_us_.exchange(busy_until) != busy_until && services_.news.holds_writes)
    services_.listener.wake();
  const Index wanted = flush_through_;
  const bool can_flush = health_.is_running() && cluster_.applied.index >= wanted &&
                         replica_.unfinished_from().value_or(wanted + 1) > wanted;
  if (wanted != 0 && can_flush && node_.now_us() >= flush_not_before_us_ && flush()) {
    Index done = wanted;
    flush_through_.compare_exchange_strong(done, 0);
  }
  if (must_close_) close_if_idle();
  arm_sweep();
}

void Lane::on_progress(Position applied) {
  cluster_.applied = applied;
  size_bytes_ = replica_.size_bytes();
  role_.on_change(parts_);
  if (applied.index == own_index()) services_.listener.on_lane_applied(node_.database());
}

// A new leader first has to know the mode, members and accounts of the terms before.
bool Lane::holds_writes() const {
  return services_.news.holds_writes ||
         services_.delivered.index() < cluster_.leadership.term_start;
}

void Lane::read_news() {
  const std::uint64_t number = services_.news.number();
  if (std::exchange(news_number_, number) == number || is_closing_) return;
  ClusterNews::Edition news = services_.news.latest();
  const Leadership before = std::exchange(cluster_.leadership, std::move(news.leadership));
  cluster_.leadership_since_us = news.leadership_since_us;
  cluster_.membership = std::move(news.membership);
  cluster_.reported_us = std::move(news.reported_us);
  update_leads();
  if (before != cluster_.leadership) {
    if (!cluster_.leadership.leader.empty()) replica_.hear_leader(news.leader_commit);
    reports_.clear();
    disks_.on_leadership_change();
    replica_.on_leadership_change();
    if (before.role == Role::leader) replica_.on_leadership_lost();
    if (cluster_.leadership.role == Role::leader) advance_at(cluster_.leadership.term_start);
  }
  reports_.take_of_nodes(std::move(news.reports));
}

// The node may have led all along, so what an earlier lane has proposed may still be committed.
// Until that is applied, this one can neither build on its copy nor tell an outcome.
void Lane::update_leads() {
  const bool is_settled = proposed_.term != cluster_.leadership.term ||
                          cluster_.applied.index >= proposed_.index ||
                          !node_.keeps(Rule::wait_for_own_proposals);
  cluster_.leads = cluster_.leadership.role == Role::leader && health_.is_running() && is_settled &&
                   !node_.is_stopped();
}

void Lane::confirm_start() {
  if (is_start_confirmed_ || services_.delivered.index() < start_.applied.index) return;
  is_start_confirmed_ = true;
  if (!health_.is_running() || services_.catalog.allows(node_.database(), start_.applied)) return;
  health_.go_down(
      {.code = ErrorCode::quarantined, .message = "Its copy has changes that are not in the log."});
}

// On a full disk, a flush may succeed without making everything durable.
bool Lane::flush() {
  const std::optional<Index> durable = replica_.flush();
  if (!durable || *durable < replica_.stored_index()) {
    flush_not_before_us_ = node_.now_us() + kFlushAgainUs;
    return false;
  }
  const std::optional<Index> unfinished = replica_.unfinished_from();
  services_.checkpoints.note_flushed(node_.database(),
                                     unfinished ? *unfinished - 1 : cluster_.applied.index);
  return true;
}

// --- deadlines ---

void Lane::arm_sweep() {
  if (is_closing_ || sweep_us_ <= node_.now_us() + kUrgentSweepUs) return;
  const bool is_urgent = !health_.is_running() || must_close_ || holds_writes();
  const bool has_work = is_urgent || !replica_.is_idle() || !feed_.is_idle() ||
                        busy_until_us_ != kNotBusy || reports_.is_sending() || flush_through_ != 0;
  const std::int64_t pause_us =
      std::min(has_work ? kBusySweepUs : kIdleSweepUs, role_.pace().sleep_us);
  const std::int64_t due_us = node_.now_us() + (is_urgent ? kUrgentSweepUs : pause_us);
  if (sweep_us_ <= due_us) return;
  sweep_us_ = due_us;
  node_.writer().post_at(due_us, [this, due_us, pause_us] {
    if (sweep_us_ != due_us || is_closing_) return;
    sweep_us_ = std::numeric_limits<std::int64_t>::max();
    if (pause_us == kIdleSweepUs) replica_.reads().close_spare_readers();
    sweep();
  });
}

void Lane::sweep() {
  read_news();
  const std::int64_t now = node_.now_us();
  reports_.merge();
  replica_.expire_queued(now);
  replica_.expire_reads(now, disks_.is_short());
  replica_.maintain_snapshots();
  if (health_.state() == NodeState::repairing) repair(now);
  if (health_.is_running()) {
    replica_.maintain(now);
    replica_.maintain_engine();
    make_room();
    end_abandoned_batch();
    replica_.check_database(now);
    replica_.expire_writes(now);
  }
  role_.on_change(parts_);
  advance();
}

// The node frees the log, and gives up leadership if that helps.
void Lane::make_room() {
  const SpaceKeeper::Need need = disks_.look();
  if (need.refuse_writes) replica_.refuse_queued(disks_.no_room(cluster_.mode));
  if (!need.free_space || !disks_.is_low()) return;
  if (auto freed = replica_.free_space(); !freed) health_.go_down(freed.error());
}

// The leader is asked first. If it is this node, or has no sound copy either, any other will do.
void Lane::repair(std::int64_t now_us) {
  if (replica_.fetches_snapshot() || (asked_us_ && now_us - *asked_us_ < kAskForCopyUs)) return;
  // A new leader may not know all members and accounts yet.
  const auto is_informed = [this] { return !services_.is_active || !holds_writes(); };
  const bool was_informed = is_informed();
  read_news();
  if (was_informed && is_informed() &&
      replica_.use_last_copy(services_.is_active ? services_.accounts.current().get() : nullptr)) {
    if (const std::string& why = replica_.refusal_of_last_copy(); !why.empty())
      owner_.on_unusable(node_.database(), why);
    return;
  }
  const std::optional<Index> at_least = role_.repair_from(record_);
  std::vector<NodeId> sources;
  for (const Member& member : cluster_.membership.members) {
    if (!member.witness && member.id != node_.id() && node_.reaches(member.id))
      sources.push_back(member.id);
  }
  if (sources.empty() || !at_least) return;
  const NodeId& leader = cluster_.leadership.leader;
  const bool asks_leader =
      (!asked_us_ || !services_.is_active) && std::ranges::find(sources, leader) != sources.end();
  asked_us_ = now_us;
  replica_.fetch_snapshot(asks_leader ? leader : sources[node_.writer().random() % sources.size()],
                          *at_least, false);
}

// All replicas hold the parts that an earlier lane of this leader has sent, and keep the log for
// them, until the database has another entry.
void Lane::end_abandoned_batch() {
  if (!cluster_.leads || !replica_.unfinished_from() || !replica_.has_no_writes() ||
      replica_.busy_until_us())
    return;
  replica_.submit_noop();
}

// --- the end ---

// Those who wait for a place count like those who wait for the write lock.
bool Lane::is_idle() const {
  if (!feed_.is_idle() || !replica_.is_idle()) return false;
  return node_.now_us() >= replica_.busy_until_us().value_or(0);
}

void Lane::close_if_idle() {
  if (is_closing_) return;
  replica_.write_deferred();
  if (!is_idle()) return;
  if (!owner_.retire(node_.database(), [this] { return runtime_.is_unused() && is_idle(); }))
    return;
  is_closing_ = true;
  cluster_.leads = false;
  // If this fails, the next checkpoint has the database opened again.
  if (health_.is_running()) flush();
  node_.post([this] { wind_down(); });
}

void Lane::on_down(NodeState state, Error why) {
  if (std::exchange(is_closing_, true)) return;
  cluster_.leads = false;
  const bool ends_node = role_.needs_node_reopened(parts_);
  if (!ends_node) owner_.on_down(node_.database(), state, why);
  replica_.abandon_writes();
  feed_.clear();
  replica_.stop(
      state == NodeState::removed
          ? why
          : database_not_open(node_.id(),
                              "Node " + node_.id() + " has closed the database. " + why.message));
  if (ends_node) return services_.listener.on_node_down(state, std::move(why));
  node_.post([this] { wind_down(); });
}

void Lane::wind_down() {
  if (runtime_.is_unused()) return owner_.destroy(node_.database());
  node_.writer().post_at(node_.now_us() + kWindDownUs, [this] { wind_down(); });
}

}  // namespace quorate
