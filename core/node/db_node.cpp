#include "core/node/db_node.hpp"

#include <algorithm>
#include <utility>

#include "core/node/cluster_view.hpp"
#include "core/util/version.hpp"

namespace quorate {
namespace {

constexpr std::int64_t kSweepUs = 25'000;
constexpr std::int64_t kReportIntervalUs = 100'000;
constexpr std::int64_t kCheckIntervalUs = 1'000'000;
constexpr std::uint64_t kMuchMoreRoomBytes = 16UL * 1024 * 1024;

template <typename... Functions>
struct Overloaded : Functions... {
  using Functions::operator()...;
};

}  // namespace

DbNode::~DbNode() {
  std::vector<Submission> untouched = writes_.take_untouched();
  writes_.decider().fail_deciding("stopped");
  switch_.start_over();
  const Error stopped{.code = ErrorCode::shutting_down,
                      .message = "Node " + id() + " has stopped."};
  reads_.fail_all();
  verifier_.fail_all(stopped);
  transfer_.abort(stopped);
  if (!untouched.empty()) node_.options.observer.on_returned(std::move(untouched));
}

void DbNode::start() {
  node_.driver->start();
  node_.options.writer.post([this] { sweep(); });
}

void DbNode::announce_stop() {
  node_.is_stopping = true;
  node_.post([this] { report_progress(true); });
}

void DbNode::stop() {
  node_.stopped = true;
  calls_.close();
  node_.leads = false;
  node_.driver->stop();
  node_.options.engine->interrupt_readers();
  reads_.end_streams(
      {.code = ErrorCode::shutting_down, .message = "Node " + id() + " has stopped."});
}

void DbNode::submit(Submission&& submission) {
  if (switch_.must_wait(submission)) return switch_.hold(std::move(submission));
  writes_.submit(std::move(submission));
}

void DbNode::read_index(std::int64_t deadline_us,
                        std::move_only_function<void(std::optional<Index>)> done) {
  node_.driver->read_index(
      [done = std::move(done)](ReadAnswer answer) mutable {
        done(answer.confirmed ? std::optional(answer.index) : std::nullopt);
      },
      deadline_us);
}

ClusterStatus DbNode::status() const {
  return status_of(node_.view(), id(), node_.options.timing);
}

NodeCounts DbNode::counts() const {
  const ConsensusDriver::View consensus = node_.driver->view();
  return {.id = id(),
          .serves = node_.serves,
          .leads = node_.leads,
          .term = consensus.leadership.term,
          .commit_index = consensus.commit,
          .applied_index = node_.applied_index,
          .log_bytes = consensus.log_bytes,
          .queued_writes = writes_.queued(),
          .streams = reads_.streams()};
}

bool DbNode::has_caught_up() const {
  const ConsensusDriver::View consensus = node_.driver->view();
  if (!serves() || node_.fetches_snapshot || consensus.leadership.leader.empty()) return false;
  const bool leads = consensus.leadership.role == Role::leader;
  const Index goal = leads ? consensus.leadership.term_start : consensus.leader_commit;
  return leads ? node_.applied_index >= goal
               : goal != 0 && node_.applied_index + kCaughtUpLag >= goal;
}

// --- the main loop: every event ends in a turn ---

void DbNode::turn() {
  node_.stall_watch.beat();
  const Index before = node_.applied.index;
  if (!applier_.apply_decided()) return;
  if (node_.applied.index != before) {
    node_.driver->applied(node_.applied.index);
    checkpoints_.flush_if_due();
    report_progress(node_.report_due);
    reads_.wake();
    applier_.prepare_waiting();
  }
  if (node_.options.trusts_content) verifier_.trust_copy();
  writes_.process_queue();
  transfer_.advance(writes_.busy_until_us());
}

void DbNode::on_committed(Committed committed) {
  // While nobody else waits, the client hears of it first.
  const bool is_quiet = node_.leads && writes_.queued() == 0 && committed.entries.size() == 1;
  auto take = [this, is_quiet, committed = std::move(committed)]() mutable {
    switch_.note_committed(committed.entries);
    std::ranges::move(committed.entries, std::back_inserter(node_.to_apply));
    node_.matches = std::move(committed.matches);
    if (!is_quiet) return turn();
    node_.post([this] { turn(); });
    writes_.decider().answer_before_applying(node_.to_apply.back());
  };
  node_.post(std::move(take));
}

void DbNode::on_leadership(Leadership leadership) {
  const Index leader_commit = node_.driver->view().leader_commit;
  node_.post([this, leadership = std::move(leadership), leader_commit]() mutable {
    take_leadership(std::move(leadership), leader_commit);
  });
}

void DbNode::on_log_failure(Error error) {
  node_.leads = false;
  node_.options.writer.post(
      [this, error = std::move(error)]() mutable { go_down(NodeState::failed, std::move(error)); });
}

void DbNode::on_snapshot_wanted(NodeId leader, SnapshotOffer offer) {
  node_.post([this, leader = std::move(leader), at_least = offer.base.index] {
    if (node_.is_up()) snapshots_.fetch(leader, at_least);
  });
}

void DbNode::on_other_instance(NodeId node, Instance instance) {
  node_.post([this, node = std::move(node), instance] { members_.readmit(node, instance); });
}

void DbNode::on_log_conflict() {
  node_.post([this] {
    node_.go_down({.code = ErrorCode::quarantined,
                   .message = "The others have other entries where this node's were committed. Old "
                              "files may have been put back "
                              "on one of them. This node re-syncs; what only it had is lost.",
                   .node = id()});
  });
}

bool DbNode::check_stalled() {
  const bool is_stalled = node_.stall_watch.check(node_.options.consensus.now_us());
  const bool is_refusing = writes_.culprits().check(is_stalled);
  return is_stalled && !is_refusing && node_.keeps(Rule::stalled_leader_hands_over);
}

bool DbNode::is_stalled() const {
  return node_.stall_watch.is_stalled(node_.options.consensus.now_us(),
                                      to_us(node_.options.timing.election_timeout));
}

void DbNode::take_leadership(Leadership leadership, Index leader_commit) {
  const bool led = node_.leadership.role == Role::leader;
  const bool leads = leadership.role == Role::leader && node_.is_running();
  const bool same_reign = led && leads && leadership.term == node_.leadership.term;
  node_.leadership = std::move(leadership);
  if (!node_.leadership.leader.empty()) verifier_.hear_leader(leader_commit);
  node_.leads = leads;
  if (!same_reign) {
    node_.reports.clear();
    node_.reported_us.clear();
    node_.leadership_since_us = node_.now_us();
    node_.publish_reports();
    space_.on_leadership_change();
    members_.on_leadership_change();
    verifier_.on_leadership_change();
    switch_.start_over();
    if (led) writes_.decider().on_leadership_lost();
    // A held batch may still be committed, so it is not released here. The log tells when to
    // discard it, or sweep() does so after a while.
  }
  transfer_.check();
  turn();
}

// Runs periodically, and handles everything that has a deadline.
void DbNode::sweep() {
  if (node_.stopped) return;
  node_.stall_watch.beat();
  const std::int64_t now = node_.now_us();
  // Timers go before other tasks, so slow sweeps would leave those no turn.
  node_.options.writer.post_at(now + kSweepUs, [this] { node_.post([this] { sweep(); }); });
  writes_.expire_queued(now);
  node_.driver->expire_reads(now);
  reads_.expire(now, space_.is_short());
  verifier_.expire(now);
  if (!node_.is_up()) return;
  node_.followers.note_commit(known_commit(), now);
  snapshots_.maintain();
  transfer_.advance(writes_.busy_until_us());
  transfer_.check();
  members_.maintain();
  verifier_.maintain(now);
  restore_.maintain();
  switch_.maintain();
  writes_.maintain();
  make_room();
  node_.publish_refusal(write_refusal());
  check_database(now);
  writes_.expire(now);
  const Timing& timing = node_.options.timing;
  const std::int64_t patience = 2 * (to_us(timing.prepare_timeout) + to_us(timing.commit_wait));
  if (node_.held && !node_.held->is_in_log && !writes_.decider().is_deciding() &&
      now - node_.held->since_us > patience)
    node_.held.reset();
  report_progress(node_.report_due);
  turn();
}

// Notices when the database was replaced, deleted or changed by another program.
void DbNode::check_database(std::int64_t now) {
  if (!node_.is_running() || now - checked_database_us_ < kCheckIntervalUs) return;
  checked_database_us_ = now;
  if (auto healthy = node_.options.engine->check_health(); !healthy) node_.go_down(healthy.error());
}

void DbNode::make_room() {
  const SpaceKeeper::Need need = space_.look();
  node_.explain(NodeContext::Topic::space, space_.is_behind() ? kNoRoomForEntries : "");
  if (space_.awaits_space()) members_.yield_leadership(0);
  // Nodes may share a disk.
  if (space_.stays_short()) members_.yield_leadership(space_.free_bytes() + kMuchMoreRoomBytes);
  if (need.resign) node_.driver->resign(node_.leadership.term);
  if (need.refuse_writes) writes_.refuse_queued(space_.no_room(node_.mode));
  if (need.compact_log) checkpoints_.trim_now(Checkpoints::Drops::applied);
  if (!need.free_space) return;
  if (space_.is_low()) {
    if (auto freed = node_.options.engine->free_space(); !freed)
      return node_.go_down(freed.error());
  }
  checkpoints_.trim_now(Checkpoints::Drops::all_possible);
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
  node_.report_due = false;
  const NodeId& leader = node_.leadership.leader;
  if (leader.empty() || leader == id()) return;
  node_.send(leader, AppliedReport{.applied = node_.applied,
                                   .durable = node_.durable,
                                   .digest = node_.options.engine->get_digest(),
                                   .state = node_.state,
                                   .doubt = verifier_.doubt(),
                                   .is_short_of_space = space_.is_short(),
                                   .free_bytes = space_.free_bytes(),
                                   .reaches_majority = members_.reaches_majority() &&
                                                       switch_.could_lead() && !node_.is_stopping,
                                   .detail = node_.detail,
                                   .engine = node_.options.engine_name,
                                   .engine_version = node_.options.engine_version,
                                   .api_url = node_.options.api_url,
                                   .version = kVersion,
                                   .is_stopping = node_.is_stopping,
                                   .refuses_entries = space_.is_behind()});
}

void DbNode::go_down(NodeState state, Error why) {
  if (!node_.is_up()) return;
  node_.state = state;
  node_.leads = false;
  node_.explain(NodeContext::Topic::state, why.message);
  node_.driver->stop();
  node_.held.reset();
  node_.to_apply.clear();
  writes_.decider().on_leadership_lost();
  writes_.decider().fail_deciding("failed");
  switch_.start_over();
  node_.publish();
  reads_.end_streams({.code = ErrorCode::node_unavailable,
                      .message = "Node " + id() + " has stopped serving: " + why.message,
                      .node = id()});
  report_progress(true);
  node_.options.observer.on_down(id(), state, std::move(why));
}

void DbNode::receive(Message message) {
  if (auto* raft = std::get_if<RaftBody>(&message.body)) {
    return node_.driver->receive(std::move(message.from), message.instance, std::move(*raft));
  }
  if (const auto* report = std::get_if<AppliedReport>(&message.body)) {
    node_.followers.note_report(message.from, report->applied.index, report->is_stopping,
                                node_.now_us());
  }
  auto* reply = std::get_if<CallReply>(&message.body);
  if (reply != nullptr && !members_.has_asked(reply->id))
    return node_.options.observer.on_reply(std::move(*reply));
  auto* call = std::get_if<Call>(&message.body);
  if (call != nullptr && calls_.serve_at_once(message.from, *call)) return;
  node_.post(
      [this, counted = node_.count_arrival(message.body), message = std::move(message)]() mutable {
        if (node_.is_up()) take(message.from, message.body);
      });
}

void DbNode::take(const NodeId& from, MessageBody& body) {
  // receive() has already handled RaftBody.
  std::visit(Overloaded{[](RaftBody&) {},
                        // This node belongs to a cluster already.
                        [](ClusterAssignment&) {},
                        [&](PrepareRequest& request) { applier_.handle(from, request); },
                        [&](ReleaseBatch& release) { applier_.handle(release); },
                        [&](PrepareReply& answer) { writes_.decider().handle(from, answer); },
                        [&](AppliedReport& report) { take_report(from, report); },
                        [&](CompactBelow& compact) { checkpoints_.handle(from, compact); },
                        [&](RepairContent& order) { verifier_.handle(from, order); },
                        [&](ContentReport& report) { verifier_.handle(from, report); },
                        [&](SnapshotRequest& request) { snapshots_.handle(from, request); },
                        [&](SnapshotChunk& chunk) { snapshots_.handle(from, chunk); },
                        [&](Call& call) { calls_.handle(from, call); },
                        [&](CallReply& reply) { members_.handle(reply); }},
             body);
}

void DbNode::take_report(const NodeId& from, AppliedReport& report) {
  node_.reported_us[from] = node_.now_us();
  const auto [found, is_first] = node_.reports.try_emplace(from, report);
  AppliedReport& known = found->second;
  // Messages that reached its process while the node was being opened are lost.
  const bool has_come_up = gone_.erase(from) != 0 || is_first || report.state != known.state;
  // A lower position is an old report, unless the node has restarted or its files have gone back.
  const bool is_news = has_come_up || report.applied >= known.applied ||
                       report.version != known.version ||
                       node_.driver->view().peers[from].match < known.applied.index;
  if (is_news) known = report;
  node_.publish_reports();
  if (has_come_up) writes_.decider().on_report(from);
  turn();
  checkpoints_.compact_if_due();
}

void DbNode::on_unreachable(const NodeId& node) {
  node_.driver->peer_lost(node);
  node_.followers.note_gone(node);
  node_.options.observer.on_unreachable(node);
  node_.post([this, node] {
    if (!node_.is_up()) return;
    gone_.insert(node);
    writes_.on_unreachable(node);
    writes_.decider().check_prepares();
    turn();
  });
}

}  // namespace quorate
