#include "core/node/db_node.hpp"

#include <algorithm>
#include <utility>

#include "base/util/version.hpp"
#include "core/node/cluster_view.hpp"

namespace quorate {
namespace {

constexpr std::int64_t kSweepUs = 25'000;
constexpr std::int64_t kReportIntervalUs = 100'000;

constexpr std::int64_t kLeadWhileRepairingUs = 500'000;
constexpr std::uint64_t kMuchMoreRoomBytes = 16UL * 1024 * 1024;

}  // namespace

DbNode::~DbNode() {
  transfer_.abort({.code = ErrorCode::shutting_down, .message = "Node " + id() + " has stopped."});
}

void DbNode::start() {
  // The bytes that lead to a flush are counted anew in each run. A node with short runs would never
  // flush, and so hold the log on all nodes.
  if (driver_.view().log_bytes >= node_.limits().flush_bytes) lanes_.anchor().move_on();
  driver_.start();
  lanes_.start();
  node_.writer().post([this] { sweep(); });
}

void DbNode::announce_stop() {
  publisher_.note_stopping();
  node_.post([this] { report_progress(); });
}

void DbNode::stop() {
  node_.stop();
  outbox_->open = false;
  cluster_.leads = false;
  driver_.stop();
  lanes_.stop();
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
  NodeView view = publisher_.view();
  // It hears nothing from the others then, and they have long elected a leader.
  if (is_log_stalled()) {
    view.leadership = {.term = view.leadership.term};
    view.detail = "Its log does not respond. Its disk may hang.";
  }
  return status_of(view, id(), node_.timing());
}

NodeCounts DbNode::counts() const {
  const ConsensusDriver::View consensus = driver_.view();
  NodeCounts counts{
      .id = id(),
      .serves = serves(),
      .leads = cluster_.leads,
      .term = consensus.leadership.term,
      .commit_index = consensus.commit,
      .applied_index = applied_index(),
      .log_bytes = consensus.log_bytes,
      .databases = lanes_.catalog().read([](const Catalog& all) { return all.records().size(); }),
      .open_databases = lanes_.table().placed(),
      .lacking_databases = lanes_.table().shortfall().lacking};
  for (const OpenLane& lane : lanes_.table().all_open()) {
    counts.queued_writes += lane->queued_writes();
    counts.streams += lane->streams();
  }
  return counts;
}

// A node that has just joined has old content, or none. It serves once it is a voter, and its reads
// then wait until their database has applied all entries before that promotion.
bool DbNode::takes_part() const {
  return (cluster_.leads || (is_voter_ && lanes_.delivered().index() > 0)) &&
         accounts_.are_known() && !is_log_stalled();
}

bool DbNode::is_log_stalled() const {
  return stall_watch_.is_log_stalled(options_.consensus.now_us(),
                                     to_us(node_.timing().election_timeout));
}

bool DbNode::has_applied_all(Index index) const {
  for (const OpenLane& lane : lanes_.table().all_open()) lane->hurry_deferred();
  return applied_index() >= index && lanes_.unapplied_bytes() == 0;
}

bool DbNode::has_main() const {
  return lanes_.table().serves(kMainDatabase) &&
         lanes_.anchor().status().state == NodeState::running;
}

bool DbNode::is_current(Index index) const {
  const ConsensusDriver::View consensus = driver_.view();
  if (!takes_part() || !lanes_.is_delivering() || lanes_.is_fetching() ||
      consensus.leadership.leader.empty())
    return false;
  if (consensus.leadership.role == Role::leader) return index >= consensus.leadership.term_start;
  return consensus.leader_commit != 0 && index + kCaughtUpLag >= consensus.leader_commit &&
         !lanes_.anchor().status().fetches_snapshot;
}

// --- events from other threads ---

void DbNode::wake() {
  node_.post([this] { advance(); });
}

void DbNode::check_log() {
  node_.post([this] { scrubber_.start(); });
}

void DbNode::yield_leadership() {
  node_.post([this] { members_.yield_leadership(0); });
}

void DbNode::on_node_down(NodeState state, Error why) {
  is_elected_ = false;
  lanes_.stop();
  node_.post([this, state, why = std::move(why)] { health_.go_down(state, why); });
}

void DbNode::on_log_failure(Error error) {
  on_node_down(NodeState::failed, std::move(error));
}

void DbNode::on_committed(Committed committed) {
  lanes_.take(committed.entries, committed.matches);
}

void DbNode::on_cluster_change() {
  if (const auto record = catalog().cluster(); !is_voter_ && is_voter_in(record->membership))
    reads_.require(record->main_index);
  follow_cluster();
  wake();
}

bool DbNode::is_voter_in(const Membership& membership) const {
  const Member* self = membership.find(id());
  return self != nullptr && self->instance == node_.instance() && self->voter;
}

void DbNode::follow_cluster() {
  const std::shared_ptr<const ClusterRecord> record = catalog().cluster();
  is_voter_ = is_voter_in(record->membership);
  cluster_.mode = record->mode;
  lanes_.news().set_membership(record->membership);
  for (const OpenLane& lane : lanes_.table().all_open()) lane->set_mode(record->mode);
}

void DbNode::on_leadership(Leadership leadership) {
  is_elected_ = leadership.role == Role::leader;
  // It may be elected before it knows that its promotion is committed.
  if (is_elected_ && !is_voter_) reads_.require(leadership.term_start);
  lanes_.on_leadership(leadership, driver_.view().leader_commit);
  node_.post([this, leadership = std::move(leadership)]() mutable {
    take_leadership(std::move(leadership));
  });
}

void DbNode::on_snapshot_wanted(NodeId leader, SnapshotOffer offer) {
  if (const auto lane = lanes_.table().find(kMainDatabase, false))
    (*lane)->fetch_snapshot(std::move(leader), offer.base.index);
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
  // This thread may run thousands of times a second, and every request needs the table's mutex.
  constexpr std::int64_t kLaneCheckUs = 25'000;
  if (const std::int64_t now = options_.consensus.now_us();
      now - lanes_checked_us_ >= kLaneCheckUs) {
    lanes_checked_us_ = now;
    has_stalled_lane_ = lanes_.table().check_stalled(now);
  }
  return (check_main_stalled() || has_stalled_lane_) &&
         node_.keeps(Rule::stalled_leader_hands_over);
}

bool DbNode::check_main_stalled() {
  const bool is_stalled = stall_watch_.check(options_.consensus.now_us());
  if (stall_watch_.responds()) return false;
  const auto lane = lanes_.table().find(kMainDatabase, false);
  // Installing or checking a large database takes long, and gives no sign of life.
  if (!lane || lanes_.table().lacks(kMainDatabase)) stall_watch_.beat();
  const bool is_refusing = lane && (*lane)->check_culprit(is_stalled);
  return is_stalled && !is_refusing;
}

void DbNode::receive(Message message) {
  if (auto* raft = std::get_if<RaftBody>(&message.body))
    return driver_.receive(std::move(message.from), message.instance, std::move(*raft));
  if (message.database != kMainDatabase || !take(message)) lanes_.receive(std::move(message));
}

bool DbNode::take(Message& message) {
  const NodeId& from = message.from;
  if (auto* call = std::get_if<Call>(&message.body)) {
    Answer reply = replier(outbox_, from, *call, node_.now_us());
    if (auto* change = std::get_if<MemberCall>(&call->body); change != nullptr && call->term == 0) {
      options_.observer.on_member_call(std::move(*change), node_.now_us() + call->timeout_us,
                                       std::move(reply));
    } else {
      calls_.serve(from, std::move(*call), std::move(reply));
    }
  } else if (auto* reply = std::get_if<CallReply>(&message.body)) {
    if (members_.has_asked(reply->id)) {
      node_.post([this, own = std::move(*reply)] { members_.handle(own); });
    } else {
      options_.observer.on_reply(std::move(*reply));
    }
  } else if (const auto* compact = std::get_if<CompactBelow>(&message.body)) {
    node_.post([this, from, below = *compact] { compactor_.handle(from, below); });
  } else if (const auto* request = std::get_if<SnapshotRequest>(&message.body)) {
    // A snapshot has the position of its database's last entry. The other node asks again.
    const LogAnchor::Status anchor = lanes_.anchor().status();
    if (anchor.own_index >= request->at_least || anchor.applied.index < request->at_least)
      return false;
    lanes_.anchor().move_on();
  } else {
    if (const auto* report = std::get_if<AppliedReport>(&message.body)) {
      followers_.note_report(from, report->applied.index, report->digest, report->is_stopping,
                             node_.now_us());
      const std::lock_guard lock(arrived_mutex_);
      arrived_[from] = *report;
    }
    return false;
  }
  return true;
}

void DbNode::on_unreachable(const NodeId& node) {
  driver_.peer_lost(node);
  followers_.note_gone(node);
  lanes_.on_unreachable(node);
  options_.observer.on_unreachable(node);
}

// --- the control thread ---

void DbNode::take_leadership(Leadership leadership) {
  cluster_.leadership = std::move(leadership);
  cluster_.leads = cluster_.leadership.role == Role::leader && health_.is_running();
  cluster_.reports.clear();
  cluster_.reported_us.clear();
  cluster_.leadership_since_us = node_.now_us();
  publisher_.publish_reports();
  lanes_.news().set_reports(cluster_);
  space_.on_leadership_change();
  members_.on_leadership_change();
  advance();
}

void DbNode::take_reports() {
  std::unique_lock lock(arrived_mutex_);
  auto arrived = std::exchange(arrived_, {});
  lock.unlock();
  if (arrived.empty()) return;
  for (auto& [from, report] : arrived) {
    cluster_.reported_us[from] = node_.now_us();
    cluster_.reports[from] = std::move(report);
  }
  publisher_.publish_reports();
  lanes_.news().set_reports(cluster_);
  compactor_.compact_if_due();
}

void DbNode::advance() {
  if (!health_.is_up()) return;
  // In this order, the members are at least as recent as the position.
  cluster_.applied = lanes_.delivered().position();
  take_reports();
  cluster_.adopt(catalog().cluster()->membership);
  compactor_.maintain();
  transfer_.check();
  lanes_.news().holds_writes = transfer_.holds_writes();
  if (!transfer_.is_pending()) return;
  std::optional<std::int64_t> until_us = lanes_.busy_until_us();
  // All databases wait meanwhile, so even a load gets only the time of an ordinary transaction.
  if (until_us && catalog().read([](const Catalog& all) { return !all.records().empty(); }))
    until_us = 0;
  transfer_.advance(until_us);
}

// Runs periodically, and handles everything that has a deadline.
void DbNode::sweep() {
  if (node_.is_stopped() || !health_.is_up()) return;
  const std::int64_t now = node_.now_us();
  // Timers go before other tasks, so slow sweeps would leave those no turn.
  node_.writer().post_at(now + kSweepUs, [this] { node_.post([this] { sweep(); }); });
  driver_.expire_reads(now);
  followers_.note_commit(known_commit(), now);
  advance();
  lanes_.maintain(now, space_.is_short());
  members_.maintain();
  state_changes_.maintain();
  scrubber_.maintain(now);
  make_room();
  health_.explain(NodeHealth::Topic::databases, lanes_.detail(cluster_.membership));
  // A leader repairs a database from a follower. If that takes long, a node that has all of them
  // serves clients better.
  const std::optional<std::int64_t> lacks_us = lanes_.lacks_since_us();
  if (lacks_us && (lanes_.is_fetching() || now - *lacks_us > kLeadWhileRepairingUs))
    members_.yield_leadership(0);
  publish();
  // Silence tells the leader of a disk that hangs.
  if (now - last_report_us_ < kReportIntervalUs || !stall_watch_.responds() || has_stalled_lane_)
    return;
  last_report_us_ = now;
  report_progress();
}

void DbNode::make_room() {
  if (!lanes_.anchor().status().awaits_space) {
    space_.note_applied();
  } else if (!space_.awaits_space()) {
    space_.waits_for_space({.code = ErrorCode::disk_full, .message = {}});
  }
  const SpaceKeeper::Need need = space_.look();
  health_.explain(NodeHealth::Topic::space, space_.is_behind() ? kNoRoomForEntries : "");
  if (space_.awaits_space()) members_.yield_leadership(0);
  // Nodes may share a disk.
  if (space_.stays_short()) members_.yield_leadership(space_.free_bytes() + kMuchMoreRoomBytes);
  if (need.resign) driver_.resign(cluster_.leadership.term);
  if (need.compact_log) compactor_.trim_now(LogCompactor::Drops::applied);
  if (!need.free_space) return;
  compactor_.trim_now(LogCompactor::Drops::all_possible);
  last_report_us_ = 0;
}

std::optional<Error> DbNode::write_refusal() const {
  if (!space_.is_full()) return std::nullopt;
  return Error{.code = ErrorCode::disk_full,
               .message = "The disk of node " + space_.full_node() +
                          " is nearly full, so writes that need more room are refused."};
}

void DbNode::publish() {
  const bool lacks = lanes_.lacks_since_us().has_value();
  std::vector<NodeId> unreached = links_.look(cluster_.membership, id(), node_.now_us(),
                                              [this](const NodeId& to) { return reaches(to); });
  if (!node_.keeps(Rule::report_missing_links)) unreached.clear();
  publisher_.publish({.durable = lanes_.durable(),
                      .state = health_.state(),
                      .is_short_of_space = space_.is_short(),
                      .free_bytes = space_.free_bytes(),
                      .reaches_majority = members_.reaches_majority() && !lacks,
                      .detail = health_.detail(),
                      .engine = node_.engine_name(),
                      .engine_version = node_.engine_version(),
                      .api_url = options_.api_url,
                      .version = kVersion,
                      .refuses_entries = space_.is_behind(),
                      .fetches_databases = lanes_.is_fetching() || !health_.is_running(),
                      .lacks_databases = lacks || lanes_.table().disputed().has_value(),
                      .unreached = std::move(unreached)},
                     write_refusal());
}

void DbNode::on_down(NodeState state, Error why) {
  cluster_.leads = false;
  driver_.stop();
  lanes_.stop();
  health_.explain(NodeHealth::Topic::state, why.message);
  report_progress();
  options_.observer.on_down(id(), state, std::move(why));
}

}  // namespace quorate
