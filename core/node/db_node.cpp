#include "core/node/db_node.hpp"

#include <algorithm>
#include <utility>

#include "core/node/cluster_view.hpp"
#include "core/util/version.hpp"

namespace quorate {
namespace {

constexpr std::int64_t kSweepUs = 25'000;
constexpr std::int64_t kReportIntervalUs = 100'000;

constexpr std::int64_t kLeadWhileRepairingUs = 500'000;
constexpr std::uint64_t kMuchMoreRoomBytes = 16UL * 1024 * 1024;

template <typename... Functions>
struct Overloaded : Functions... {
  using Functions::operator()...;
};

}  // namespace

DbNode::~DbNode() {
  std::vector<Submission> untouched = replica_.close_writes();
  switch_.start_over();
  const Error stopped{.code = ErrorCode::shutting_down,
                      .message = "Node " + id() + " has stopped."};
  replica_.close_reads(stopped);
  transfer_.abort(stopped);
  if (!untouched.empty()) give_back(std::move(untouched));
}

void DbNode::start() {
  driver_.start();
  lanes_.start();
  node_.writer().post([this] { sweep(); });
}

void DbNode::announce_stop() {
  publisher_.note_stopping();
  node_.post([this] { report_progress(true); });
}

void DbNode::stop() {
  node_.stop();
  calls_.close();
  cluster_.leads = false;
  driver_.stop();
  lanes_.stop();
  replica_.stop({.code = ErrorCode::shutting_down, .message = "Node " + id() + " has stopped."});
}

void DbNode::submit(Submission&& submission) {
  if (submission.database != kMainDatabase) return lanes_.submit(std::move(submission));
  if (switch_.must_wait(submission)) return switch_.hold(std::move(submission));
  replica_.submit(std::move(submission));
}

void DbNode::read_index(std::int64_t deadline_us,
                        std::move_only_function<void(std::optional<Index>)> done) {
  driver_.read_index(
      [done = std::move(done)](ReadAnswer answer) mutable {
        done(answer.confirmed ? std::optional(answer.index) : std::nullopt);
      },
      deadline_us);
}

ClusterStatus DbNode::status() const {
  return status_of(publisher_.view(), id(), node_.timing());
}

NodeCounts DbNode::counts() const {
  const ConsensusDriver::View consensus = driver_.view();
  NodeCounts counts{
      .id = id(),
      .serves = publisher_.serves(),
      .leads = cluster_.leads,
      .term = consensus.leadership.term,
      .commit_index = consensus.commit,
      .applied_index = replica_.applied_index(),
      .log_bytes = consensus.log_bytes,
      .queued_writes = replica_.queued_writes(),
      .streams = replica_.streams(),
      .databases = lanes_.catalog().read([](const Catalog& all) { return all.records().size(); }),
      .lacking_databases = lanes_.table().shortfall().lacking};
  for (const OpenLane& lane : lanes_.table().all_open()) {
    ++counts.open_databases;
    counts.queued_writes += lane->queued_writes();
    counts.streams += lane->streams();
  }
  return counts;
}

bool DbNode::has_applied_all(Index index) const {
  return replica_.applied_index() >= index && lanes_.unapplied_bytes() == 0;
}

bool DbNode::has_caught_up() const {
  const ConsensusDriver::View consensus = driver_.view();
  if (!serves() || replica_.fetches_snapshot() || lanes_.is_fetching() ||
      consensus.leadership.leader.empty())
    return false;
  const bool leads = consensus.leadership.role == Role::leader;
  const Index goal = leads ? consensus.leadership.term_start : consensus.leader_commit;
  return leads ? replica_.applied_index() >= goal
               : goal != 0 && replica_.applied_index() + kCaughtUpLag >= goal;
}

// --- the main loop: every event ends in advance() ---

void DbNode::advance() {
  stall_watch_.beat();
  pass_others();
  const Index before = cluster_.applied.index;
  if (!replica_.apply_decided()) return;
  if (cluster_.applied.index != before) {
    driver_.applied(cluster_.applied.index);
    compactor_.flush_if_due();
    report_progress(replica_.is_report_due());
    replica_.resume_waiting();
  }
  replica_.run_writes();
  advance_transfer();
}

// The last entry of `main` is known before the log counts as delivered, so this order misses none.
void DbNode::pass_others() {
  if (!lanes_.has_databases() || lanes_.delivered().index() <= cluster_.applied.index) return;
  const Position delivered = lanes_.delivered().position();
  if (lanes_.last_of_main() <= taken_) replica_.pass(delivered);
}

void DbNode::advance_at(Index index) {
  if (!lanes_.has_databases()) return;
  lanes_.delivered().when_reached(index, node_.now_us() + to_us(node_.timing().prepare_timeout),
                                  [this](const Result<void>& reached) {
                                    if (reached) node_.post([this] { advance(); });
                                  });
}

void DbNode::advance_transfer() {
  lanes_.hold_writes(transfer_.holds_writes());
  if (!transfer_.is_pending()) return;
  std::optional<std::int64_t> until_us = std::max(replica_.busy_until_us(), lanes_.busy_until_us());
  // All databases wait meanwhile, so even a load gets only the time of an ordinary transaction.
  if (until_us && lanes_.has_databases()) until_us = 0;
  transfer_.advance(until_us);
}

void DbNode::on_lane_drained() {
  node_.post([this] { advance_transfer(); });
}

void DbNode::on_catalog_down(NodeState state, Error why) {
  node_.post([this, state, why = std::move(why)] { health_.go_down(state, why); });
}

void DbNode::on_committed(Committed committed) {
  lanes_.take(committed.entries, committed.matches);
  if (committed.entries.empty()) return;
  // While nobody else waits, the client hears of it first.
  const bool is_quiet =
      cluster_.leads && replica_.queued_writes() == 0 && committed.entries.size() == 1;
  auto take = [this, is_quiet, committed = std::move(committed)]() mutable {
    taken_ = committed.entries.back().index;
    switch_.note_committed(committed.entries);
    replica_.take_committed(std::move(committed.entries));
    cluster_.matches = std::move(committed.matches);
    if (!is_quiet) return advance();
    node_.post([this] { advance(); });
    replica_.answer_before_applying();
  };
  node_.post(std::move(take));
}

void DbNode::on_leadership(Leadership leadership) {
  const Index leader_commit = driver_.view().leader_commit;
  is_elected_ = leadership.role == Role::leader;
  lanes_.on_leadership(leadership, leader_commit);
  node_.post([this, leadership = std::move(leadership), leader_commit]() mutable {
    take_leadership(std::move(leadership), leader_commit);
  });
}

void DbNode::on_log_failure(Error error) {
  cluster_.leads = false;
  node_.writer().post([this, error = std::move(error)]() mutable {
    health_.go_down(NodeState::failed, std::move(error));
  });
}

void DbNode::on_snapshot_wanted(NodeId leader, SnapshotOffer offer) {
  node_.post([this, leader = std::move(leader), at_least = offer.base.index] {
    if (health_.is_up()) replica_.fetch_snapshot(leader, at_least);
  });
}

void DbNode::on_other_instance(NodeId node, Instance instance) {
  node_.post([this, node = std::move(node), instance] { members_.readmit(node, instance); });
}

void DbNode::on_log_conflict() {
  node_.post([this] {
    // The other databases may have those entries too. Without its catalog, the node checks them
    // all.
    if (auto removed = lanes_.checkpoints().remove_file(); !removed)
      return health_.go_down(removed.error());
    health_.go_down({.code = ErrorCode::quarantined,
                     .message =
                         "The others have other entries where this node's were committed. Old "
                         "files may have been put back "
                         "on one of them. This node re-syncs; what only it had is lost.",
                     .node = id()});
  });
}

bool DbNode::check_stalled() {
  const bool is_stalled = stall_watch_.check(options_.consensus.now_us());
  const bool is_refusing = replica_.check_culprit(is_stalled);
  return is_stalled && !is_refusing && node_.keeps(Rule::stalled_leader_hands_over);
}

bool DbNode::is_stalled() const {
  return stall_watch_.is_stalled(options_.consensus.now_us(),
                                 to_us(node_.timing().election_timeout));
}

void DbNode::take_leadership(Leadership leadership, Index leader_commit) {
  const bool led = cluster_.leadership.role == Role::leader;
  const bool leads = leadership.role == Role::leader && health_.is_running();
  const bool same_reign = led && leads && leadership.term == cluster_.leadership.term;
  cluster_.leadership = std::move(leadership);
  if (!cluster_.leadership.leader.empty()) replica_.hear_leader(leader_commit);
  cluster_.leads = leads;
  if (!same_reign) {
    cluster_.reports.clear();
    cluster_.reported_us.clear();
    cluster_.leadership_since_us = node_.now_us();
    publisher_.publish_reports();
    lanes_.on_cluster_change();
    space_.on_leadership_change();
    members_.on_leadership_change();
    replica_.on_leadership_change();
    switch_.start_over();
    if (led) replica_.on_leadership_lost();
    // A held batch may still be committed, so it is not released here. The log tells when to
    // discard it, or sweep() does so after a while.
  }
  transfer_.check();
  advance();
}

// Runs periodically, and handles everything that has a deadline.
void DbNode::sweep() {
  if (node_.is_stopped()) return;
  stall_watch_.beat();
  const std::int64_t now = node_.now_us();
  // Timers go before other tasks, so slow sweeps would leave those no turn.
  node_.writer().post_at(now + kSweepUs, [this] { node_.post([this] { sweep(); }); });
  replica_.expire_queued(now);
  driver_.expire_reads(now);
  replica_.expire_reads(now, space_.is_short());
  if (!health_.is_up()) return;
  followers_.note_commit(known_commit(), now);
  replica_.maintain_snapshots();
  advance_transfer();
  transfer_.check();
  members_.maintain();
  scrubber_.maintain(now);
  replica_.maintain(now);
  switch_.maintain();
  // A restore from a backup compares its digest, which any batch would change.
  if (!options_.keeps_format) replica_.maintain_engine();
  make_room();
  compactor_.maintain();
  look_at_lanes(now);
  publisher_.publish_shortages(write_refusal(), lanes_.is_fetching(),
                               lanes_.lacks_since_us().has_value());
  replica_.check_database(now);
  replica_.expire_writes(now);
  report_progress(replica_.is_report_due());
  advance();
}

// A leader repairs a database from a follower. If that takes long, a node that has all of them
// serves clients better.
void DbNode::look_at_lanes(std::int64_t now_us) {
  if (!lanes_.has_databases()) return;
  health_.explain(NodeHealth::Topic::databases, lanes_.detail());
  const std::optional<std::int64_t> since_us = lanes_.lacks_since_us();
  if (since_us && (lanes_.is_fetching() || now_us - *since_us > kLeadWhileRepairingUs))
    members_.yield_leadership(0);
}

void DbNode::make_room() {
  const SpaceKeeper::Need need = space_.look();
  health_.explain(NodeHealth::Topic::space, space_.is_behind() ? kNoRoomForEntries : "");
  if (space_.awaits_space()) members_.yield_leadership(0);
  // Nodes may share a disk.
  if (space_.stays_short()) members_.yield_leadership(space_.free_bytes() + kMuchMoreRoomBytes);
  if (need.resign) driver_.resign(cluster_.leadership.term);
  if (need.refuse_writes) replica_.refuse_queued(space_.no_room(cluster_.mode));
  if (need.compact_log) compactor_.trim_now(LogCompactor::Drops::applied);
  if (!need.free_space) return;
  if (space_.is_low()) {
    if (auto freed = replica_.free_space(); !freed) return health_.go_down(freed.error());
  }
  compactor_.trim_now(LogCompactor::Drops::all_possible);
  report_progress(true);
}

std::optional<Error> DbNode::write_refusal() const {
  if (stops_writes())
    return Error{.code = ErrorCode::not_supported, .message = "Writes wait for an upgrade."};
  if (!space_.is_full()) return std::nullopt;
  return Error{.code = ErrorCode::disk_full,
               .message = "The disk of node " + space_.full_node() +
                          " is nearly full, so writes that need more room are refused."};
}

void DbNode::report_progress(bool now) {
  if (!now && node_.now_us() - last_report_us_ < kReportIntervalUs) return;
  last_report_us_ = node_.now_us();
  replica_.note_reported();
  const NodeId& leader = cluster_.leadership.leader;
  if (leader.empty() || leader == id()) return;
  node_.send(leader, AppliedReport{
                         .applied = cluster_.applied,
                         .durable = compactor_.durable(),
                         .digest = replica_.digest(),
                         .state = health_.state(),
                         .doubt = replica_.doubt(),
                         .is_short_of_space = space_.is_short(),
                         .free_bytes = space_.free_bytes(),
                         .reaches_majority = members_.reaches_majority() && switch_.could_lead() &&
                                             !publisher_.is_stopping() && !lanes_.lacks_since_us(),
                         .detail = health_.detail(),
                         .engine = node_.engine_name(),
                         .engine_version = node_.engine_version(),
                         .api_url = options_.api_url,
                         .version = kVersion,
                         .is_stopping = publisher_.is_stopping(),
                         .refuses_entries = space_.is_behind(),
                         .fetches_databases = lanes_.is_fetching(),
                         .lacks_databases = lanes_.lacks_since_us().has_value()});
}

void DbNode::on_down(NodeState state, Error why) {
  cluster_.leads = false;
  health_.explain(NodeHealth::Topic::state, why.message);
  driver_.stop();
  lanes_.stop();
  replica_.abandon_writes();
  switch_.start_over();
  publish();
  replica_.reads().end_streams({.code = ErrorCode::node_unavailable,
                                .message = "Node " + id() + " has stopped serving: " + why.message,
                                .node = id()});
  report_progress(true);
  options_.observer.on_down(id(), state, std::move(why));
}

void DbNode::on_progress(Position applied) {
  cluster_.applied = applied;
  database_calls_.note_main_bytes(replica_.size_bytes());
  publish();
  lanes_.delivered().note_applied_by_main(applied.index);
  if (applied.index == replica_.own_index()) options_.observer.on_applied(kMainDatabase);
}

void DbNode::on_mode(ConsistencyMode mode) {
  cluster_.mode = mode;
  lanes_.on_cluster_change();
}

void DbNode::on_membership(const Membership& membership) {
  cluster_.adopt(membership);
  lanes_.on_cluster_change();
}

void DbNode::receive(Message message) {
  if (auto* raft = std::get_if<RaftBody>(&message.body)) {
    return driver_.receive(std::move(message.from), message.instance, std::move(*raft));
  }
  if (message.database != kMainDatabase || std::holds_alternative<CatalogRequest>(message.body) ||
      std::holds_alternative<CatalogCopy>(message.body))
    return lanes_.receive(std::move(message));
  if (const auto* report = std::get_if<AppliedReport>(&message.body)) {
    followers_.note_report(message.from, report->applied.index, report->digest, report->is_stopping,
                           node_.now_us());
  }
  auto* reply = std::get_if<CallReply>(&message.body);
  if (reply != nullptr && !members_.has_asked(reply->id))
    return options_.observer.on_reply(std::move(*reply));
  auto* call = std::get_if<Call>(&message.body);
  if (call != nullptr && calls_.serve_at_once(message.from, *call)) return;
  node_.post(
      [this, counted = calls_.count_arrival(message.body), message = std::move(message)]() mutable {
        if (health_.is_up()) take(message.from, message.body);
      });
}

void DbNode::take(const NodeId& from, MessageBody& body) {
  // receive() has already handled these three.
  std::visit(Overloaded{[](RaftBody&) {}, [](CatalogRequest&) {}, [](CatalogCopy&) {},
                        // This node belongs to a cluster already.
                        [](ClusterAssignment&) {},
                        [&](PrepareRequest& request) { replica_.handle(from, request); },
                        [&](ReleaseBatch& release) { replica_.handle(from, release); },
                        [&](PrepareReply& answer) { replica_.handle(from, answer); },
                        [&](AppliedReport& report) { take_report(from, report); },
                        [&](CompactBelow& compact) { compactor_.handle(from, compact); },
                        [&](RepairContent& order) { replica_.handle(from, order); },
                        [&](ContentReport& report) { replica_.handle(from, report); },
                        [&](SnapshotRequest& request) { lend_snapshot(from, request); },
                        [&](SnapshotChunk& chunk) { replica_.handle(from, chunk); },
                        [&](Call& call) { calls_.handle(from, call); },
                        [&](CallReply& reply) { members_.handle(reply); }},
             body);
}

// A snapshot of `main` has the position of its last entry, and the node that asks again gets one
// once that is late enough.
void DbNode::lend_snapshot(const NodeId& from, SnapshotRequest& request) {
  const bool is_too_old = replica_.own_index() < request.at_least && lanes_.has_databases() &&
                          cluster_.leads && request.at_least <= lanes_.delivered().index();
  is_too_old ? compactor_.move_main() : replica_.handle(from, request);
}

void DbNode::take_report(const NodeId& from, AppliedReport& report) {
  cluster_.reported_us[from] = node_.now_us();
  const auto [found, is_first] = cluster_.reports.try_emplace(from, report);
  AppliedReport& known = found->second;
  // Messages that reached its process while the node was being opened are lost.
  const bool has_come_up = gone_.erase(from) != 0 || is_first || report.state != known.state;
  // A lower position is an old report, unless the node has restarted or its files have gone back.
  const bool is_news = has_come_up || report.applied >= known.applied ||
                       report.version != known.version ||
                       driver_.view().peers[from].match < known.applied.index;
  if (is_news) known = report;
  publisher_.publish_reports();
  lanes_.on_cluster_change();
  if (has_come_up) replica_.on_come_up(from);
  advance();
  compactor_.compact_if_due();
}

void DbNode::on_unreachable(const NodeId& node) {
  driver_.peer_lost(node);
  followers_.note_gone(node);
  lanes_.on_unreachable(node);
  options_.observer.on_unreachable(node);
  node_.post([this, node] {
    if (!health_.is_up()) return;
    gone_.insert(node);
    replica_.on_unreachable(node);
    advance();
  });
}

}  // namespace quorate
