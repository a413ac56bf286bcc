#include "core/node/node_context.hpp"

namespace quorate {

void NodeContext::send(const NodeId& to, MessageBody body) const {
  options.transport.send({.from = id(), .to = to, .body = std::move(body), .instance = instance});
}

void NodeContext::go_down(Error why) const {
  const bool is_distrusted = why.code == ErrorCode::quarantined || why.code == ErrorCode::corrupt;
  actions.go_down(is_distrusted ? NodeState::quarantined : NodeState::failed, std::move(why));
}

Result<void> NodeContext::hold(BatchRecord record) {
  if (record.part == 0) held.emplace(*options.engine, record);
  Result<void> added = held->add(std::move(record));
  held->since_us = now_us();
  if (!added) held.reset();
  return added;
}

std::vector<NodeId> NodeContext::other_members() const {
  std::vector<NodeId> nodes;
  for (const Member& member : membership.members) {
    if (member.id != id()) nodes.push_back(member.id);
  }
  return nodes;
}

std::vector<NodeId> NodeContext::dual_write_nodes() const {
  std::vector<NodeId> nodes;
  for (const Member& member : membership.members) {
    if (counts_for_dual_write(member) && member.id != id()) nodes.push_back(member.id);
  }
  return nodes;
}

std::int64_t NodeContext::silence_us(const NodeId& member) const {
  const auto reported = reported_us.find(member);
  return now_us() - (reported == reported_us.end() ? leadership_since_us : reported->second);
}

bool NodeContext::is_short_of_space(const NodeId& member) const {
  const auto report = reports.find(member);
  return report != reports.end() && report->second.is_short_of_space;
}

bool NodeContext::in_contact(const Raft::PeerView& peer) const {
  return now_us() - peer.last_contact < to_us(options.timing.election_timeout);
}

void NodeContext::explain(Topic topic, std::string text) {
  if (std::exchange(explanations_[topic], text) == text) return;
  detail.clear();
  for (const auto& [about, known] : explanations_) {
    if (known.empty() || (about != Topic::state && !is_up())) continue;
    detail += (detail.empty() ? "" : " ") + known;
  }
  publish();
}

void NodeContext::publish() {
  const std::lock_guard lock(view_mutex_);
  view_.state = state;
  view_.detail = detail;
  view_.mode = mode;
  view_.applied = applied;
  view_.digest = options.engine->get_digest();
  // A node that has just joined has old content, or none. It serves once it is a voter, because it
  // must have caught up to become one.
  const Member* self = membership.find(id());
  const bool is_voter = self != nullptr && self->instance == instance && self->voter;
  serves = is_running() && applied.index > 0 && is_voter;
}

// Separate from publish(), which runs for every applied entry.
void NodeContext::publish_reports() {
  const std::lock_guard lock(view_mutex_);
  view_.reports = reports;
}

void NodeContext::publish_refusal(std::optional<Error> refusal) {
  const std::lock_guard lock(view_mutex_);
  view_.write_refusal = std::move(refusal);
}

NodeView NodeContext::view() const {
  NodeView view;
  {
    const std::lock_guard lock(view_mutex_);
    view = view_;
  }
  const ConsensusDriver::View consensus = driver->view();
  view.cluster_id = cluster_id;
  view.engine_name = options.engine_name;
  view.engine_version = options.engine_version;
  view.api_url = options.api_url;
  if (options.space != nullptr) view.free_bytes = options.space->free_bytes();
  view.leadership = consensus.leadership;
  view.commit = consensus.commit;
  if (consensus.membership) view.membership = *consensus.membership;
  view.peers = consensus.peers;
  for (const auto& [peer, known] : view.peers) {
    if (reaches(peer)) view.followers[peer] = followers.of(peer);
  }
  view.is_stopping = is_stopping;
  view.now = options.consensus.now_us();
  return view;
}

std::shared_ptr<void> NodeContext::count_arrival(const MessageBody& body) {
  const auto* const call = std::get_if<Call>(&body);
  if (call == nullptr || !std::holds_alternative<WriteCall>(call->body)) return nullptr;
  ++*arrivals_;
  // The message may be handled after the node is gone.
  return {arrivals_.get(), [count = arrivals_](const void*) { --*count; }};
}

std::shared_ptr<const Accounts> NodeContext::accounts() const {
  const std::lock_guard lock(view_mutex_);
  return accounts_;
}

void NodeContext::set_accounts(Accounts accounts) {
  auto next = std::make_shared<const Accounts>(std::move(accounts));
  const std::lock_guard lock(view_mutex_);
  accounts_ = std::move(next);
  accounts_version_ = accounts_->version();
}

Result<void> NodeContext::decide(SharedValue<Rights>& rights,
                                 const SharedValue<Login>& login) const {
  if (!login || login->accounts_version >= accounts_version()) return {};
  auto current = accounts()->rights_of(*login);
  if (!current) return fail(current);
  rights = std::move(*current);
  return {};
}

bool counts_for_dual_write(const Member& member) {
  return member.voter && !member.witness && !member.out;
}

}  // namespace quorate
