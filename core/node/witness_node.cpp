#include "core/node/witness_node.hpp"

#include <algorithm>
#include <utility>

#include "base/util/version.hpp"

namespace quorate {
namespace {

constexpr std::int64_t kLookUs = 100'000;

}  // namespace

Result<std::unique_ptr<WitnessNode>> WitnessNode::open(Options options) {
  auto stored = options.log->load();
  if (!stored) return fail(stored);
  if (!stored->belongs_to_cluster())
    return fail(ErrorCode::corrupt, "the log of witness " + options.id + " belongs to no cluster");
  std::unique_ptr<WitnessNode> node(new WitnessNode(std::move(options)));
  const Options& kept = node->options_;
  const Index base = stored->base.index;
  node->removal_.emplace(
      RemovalCheck::Node{.id = kept.id,
                         .instance = stored->instance,
                         .cluster_id = kept.cluster_id,
                         .election_timeout_us = to_us(kept.timing.election_timeout)},
      kept.transport, kept.consensus);
  node->outbox_ =
      std::make_shared<Outbox>(kept.transport, kept.observer, kept.id, stored->instance);
  node->driver_ = std::make_unique<ConsensusDriver>(
      ConsensusDriver::Options{
          .raft = raft_config(kept.id, stored->instance, kept.timing, kept.limits, kept.broken),
          .executor = kept.consensus,
          .transport = kept.transport,
          .log = *kept.log,
          .listener = *node,
          .applied = base,
          .delivers = false},
      std::move(*stored));
  return node;
}

void WitnessNode::start() {
  driver_->start();
  options_.consensus.post([this] { sweep(); });
}

void WitnessNode::sweep() {
  if (!outbox_->open || down_) return;
  const ConsensusDriver::View view = driver_->view();
  removal_->look(view);
  report(view);
  options_.consensus.post_at(options_.consensus.now_us() + kLookUs, [this] { sweep(); });
}

void WitnessNode::report(const ConsensusDriver::View& view) {
  const NodeId& leader = view.leadership.leader;
  AppliedReport report{.version = kVersion};
  if (view.membership) {
    report.unreached = links_.look(*view.membership, id(), options_.consensus.now_us(),
                                   [this](const NodeId& to) { return reaches(to); });
  }
  if (leader.empty() || leader == id()) return;
  if (options_.space != nullptr) {
    report.is_short_of_space = options_.space->is_short() || view.refuses_entries;
    report.free_bytes = options_.space->free_bytes();
    report.refuses_entries = view.refuses_entries;
    if (view.refuses_entries) report.detail = kNoRoomForEntries;
  }
  options_.transport.send(
      {.from = id(), .to = leader, .body = std::move(report), .instance = outbox_->instance});
}

void WitnessNode::stop() {
  outbox_->open = false;
  driver_->stop();
}

void WitnessNode::receive(Message message) {
  if (auto* raft = std::get_if<RaftBody>(&message.body)) {
    driver_->receive(std::move(message.from), message.instance, std::move(*raft));
  } else if (const auto* compact = std::get_if<CompactBelow>(&message.body)) {
    compact_below(message.from, compact->index);
  } else if (auto* reply = std::get_if<CallReply>(&message.body)) {
    if (!removal_->has_asked(reply->id)) return options_.observer.on_reply(std::move(*reply));
    options_.consensus.post([this, reply = std::move(*reply)] {
      if (removal_->is_removed(reply)) go_down(NodeState::removed, removal_->error());
    });
  } else if (auto* call = std::get_if<Call>(&message.body)) {
    answer(message.from, *call);
  }
}

// The leader sends the index below which no data node needs the log any more. Beyond its own limit,
// the witness drops the oldest entries anyway. A node that lacks them can then catch up only from
// one that has the content.
void WitnessNode::compact_below(const NodeId& leader, Index index) {
  const ConsensusDriver::View view = driver_->view();
  if (leader != view.leadership.leader) return;
  const Index surplus = surplus_below(view, options_.limits.witness_retain_bytes);
  driver_->compact(std::min(std::max(index, surplus), view.commit));
}

// Passes on membership changes, and serves nothing else.
void WitnessNode::answer(const NodeId& from, Call& call) {
  auto reply = replier(outbox_, from, call, options_.consensus.now_us());
  if (auto* change = std::get_if<MemberCall>(&call.body); change != nullptr && call.term == 0) {
    const std::int64_t deadline_us = options_.consensus.now_us() + call.timeout_us;
    return options_.observer.on_member_call(std::move(*change), deadline_us, std::move(reply));
  }
  reply(fail(ErrorCode::no_leader, "Node " + id() + " is a witness and does not serve."));
}

void WitnessNode::send_call(const NodeId& to, Call call) {
  options_.transport.send(
      {.from = id(), .to = to, .body = std::move(call), .instance = outbox_->instance});
}

void WitnessNode::on_unreachable(const NodeId& node) {
  driver_->peer_lost(node);
  options_.observer.on_unreachable(node);
}

void WitnessNode::on_log_failure(Error error) {
  go_down(NodeState::failed, std::move(error));
}

// A witness needs no content, so it continues where the leader's log begins.
void WitnessNode::on_snapshot_wanted(NodeId, SnapshotOffer offer) {
  driver_->stop();
  if (auto installed = options_.log->install(offer.base, offer.membership); !installed) {
    return go_down(NodeState::failed, installed.error());
  }
  go_down(NodeState::installing, {.code = ErrorCode::node_unavailable,
                                  .message = "Witness " + id() + " begins at index " +
                                             std::to_string(offer.base.index) + "."});
}

void WitnessNode::go_down(NodeState state, Error why) {
  if (down_.exchange(true)) return;
  driver_->stop();
  options_.observer.on_down(id(), state, std::move(why));
}

bool WitnessNode::has_caught_up() const {
  const ConsensusDriver::View view = driver_->view();
  return !view.leadership.leader.empty() && view.leader_commit != 0 && !view.refuses_entries &&
         view.commit + kCaughtUpLag >= view.leader_commit;
}

std::shared_ptr<const ClusterSettings> WitnessNode::settings() const {
  const std::shared_ptr<const Membership> membership = driver_->view().membership;
  if (membership == nullptr) return nullptr;
  return {membership, &membership->settings};
}

ClusterStatus WitnessNode::status() const {
  const ConsensusDriver::View view = driver_->view();
  ClusterStatus status{.cluster_id = options_.cluster_id,
                       .term = view.leadership.term,
                       .commit_index = view.commit,
                       .leader = view.leadership.leader,
                       .source = id()};
  if (view.membership == nullptr) return status;
  for (const Member& member : view.membership->members) {
    NodeStatus& node = status.nodes.emplace_back(status_of(member, view.leadership.leader));
    node.state = member.id == id() ? "running" : "unknown";
  }
  return status;
}

}  // namespace quorate
