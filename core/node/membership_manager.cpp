#include "core/node/membership_manager.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace quorate {
namespace {

// Operators take a new voter for a whole copy, and go on to replace the next machine.
bool awaits_a_database(const ClusterState& cluster, const Member& member) {
  const auto report = cluster.reports.find(member.id);
  return report != cluster.reports.end() && report->second.lacks_databases;
}

}  // namespace

Result<Membership> MembershipManager::changed(const ClusterState& cluster,
                                              const MemberCall& change) const {
  const Membership& before = cluster.membership;
  Membership next = before;
  if (change.settings) {
    if (change.settings->version > next.settings.version) next.settings = *change.settings;
    return next;
  }
  const Member* present = before.find(change.member.id);
  if (change.remove) {
    if (present == nullptr)
      return fail(ErrorCode::not_found,
                  "Node " + change.member.id + " is not a member of this cluster.");
    next.remove(change.member.id);
    const auto has_content = [](const Member& member) { return member.voter && !member.witness; };
    if (std::ranges::none_of(next.members, has_content))
      return fail(ErrorCode::malformed_request,
                  "The last data node of a cluster cannot be removed.");
    if (!has_live_majority(next)) {
      return fail(ErrorCode::node_unavailable, "Without node " + change.member.id +
                                                   " too few of the remaining nodes can be reached "
                                                   "to decide anything. Bring them back first.");
    }
    return next;
  }
  Member member = change.member;
  if (present != nullptr && present->instance == member.instance) {
    // It is a member already, and remains a voter.
    if (present->voter && !member.voter) member = *present;
    member.peer = change.member.peer.empty() ? present->peer : change.member.peer;
  } else if (present != nullptr) {
    // A node that has lost its files. Another process that uses its id is kept out while the real
    // node is alive.
    const auto peers = driver_.view().peers;
    const auto peer = peers.find(member.id);
    const bool alive =
        member.id == node_.id() ||
        (peer != peers.end() && node_.reaches(member.id) && cluster_.in_contact(peer->second));
    if (alive) {
      return fail(ErrorCode::identity_mismatch,
                  "Another process takes part as node " + member.id +
                      " already. If that one has lost its files, try again once it is stopped.");
    }
    member.voter = false;
    member.witness = present->witness;
    member.preferred = present->preferred;
    if (member.peer.empty()) member.peer = present->peer;
  } else {
    member.voter = false;
  }
  next.put(std::move(member));
  return next;
}

bool MembershipManager::has_live_majority(const Membership& membership) const {
  const ConsensusDriver::View view = driver_.view();
  const auto is_alive = [&](const Member& member) {
    if (!member.voter || member.id == node_.id()) return member.voter;
    const auto peer = view.peers.find(member.id);
    return peer != view.peers.end() && peer->second.answered && node_.reaches(member.id) &&
           cluster_.in_contact(peer->second);
  };
  const auto alive = static_cast<std::size_t>(std::ranges::count_if(membership.members, is_alive));
  return alive >= membership.majority();
}

void MembershipManager::transfer(const NodeId& to, std::int64_t deadline_us, Answer done) {
  if (!cluster_.leads) return done(fail(not_leader(node_.id())));
  if (to == node_.id()) return done(IndexAnswer{cluster_.applied.index});
  if (auto able = check_successor(to); !able) return done(fail(able));
  transfer_.begin(to, deadline_us, std::move(done));
}

Result<void> MembershipManager::check_successor(const NodeId& to) const {
  const Member* member = cluster_.membership.find(to);
  if (member == nullptr)
    return fail(ErrorCode::not_found, "Node " + to + " is not a member of this cluster.");
  if (member->witness || !member->voter) {
    return fail(ErrorCode::malformed_request, "Node " + to + " cannot lead: it is a " +
                                                  (member->witness ? "witness." : "learner."));
  }
  // A leader accepts no writes during a transfer, so the other node must be able to take over soon.
  const ConsensusDriver::View view = driver_.view();
  const auto peer = view.peers.find(to);
  if (peer == view.peers.end() || !cluster_.in_contact(peer->second) || !node_.reaches(to))
    return fail(ErrorCode::node_unavailable, "Node " + to + " does not answer.");
  if (const auto report = cluster_.reports.find(to);
      report != cluster_.reports.end() && report->second.state != NodeState::running)
    return fail(ErrorCode::node_unavailable,
                "Node " + to + " cannot lead now. " + report->second.detail);
  if (followers_.of(to).is_stopping)
    return fail(ErrorCode::node_unavailable, "Node " + to + " is shutting down.");
  if (!transfer_.is_awaited()) return {};
  return fail(ErrorCode::overloaded, "A leadership transfer is already in progress.");
}

void MembershipManager::on_leadership_change() {
  is_changing_ = false;
  preferred_well_since_us_ = node_.now_us();
}

void MembershipManager::submit_change(Member member) {
  is_changing_ = true;
  router_.submit({.kind = EntryKind::membership,
                  .change = MemberCall{.member = std::move(member)},
                  .deadline_us = node_.now_us() + to_us(node_.limits().default_timeout),
                  .done = [this](const Result<WriteReceipt>&) { is_changing_ = false; }});
}

void MembershipManager::readmit(const NodeId& node, Instance instance) {
  const Member* present = cluster_.membership.find(node);
  if (!cluster_.leads || is_changing_ || present == nullptr || present->instance == instance)
    return;
  submit_change({.id = node, .instance = instance, .voter = false});
}

void MembershipManager::yield_leadership(std::uint64_t min_free_bytes) const {
  if (!cluster_.leads) return;
  const ConsensusDriver::View view = driver_.view();
  for (const Member& member : cluster_.membership.members) {
    const auto peer = view.peers.find(member.id);
    if (peer != view.peers.end() && can_lead(member, peer->second, view.last_index) &&
        cluster_.reports.at(member.id).free_bytes >= min_free_bytes)
      return driver_.transfer(member.id);
  }
}

void MembershipManager::maintain() {
  removal_.look(driver_.view());
  update_members();
}

bool MembershipManager::is_caught_up(const NodeId& member_id, const Raft::PeerView& peer,
                                     Index last_index) const {
  const Member* member = cluster_.membership.find(member_id);
  if (member == nullptr || !cluster_.in_contact(peer) || peer.needs_snapshot ||
      peer.match + kCaughtUpLag < last_index)
    return false;
  if (member->witness) return true;
  const auto report = cluster_.reports.find(member_id);
  return report != cluster_.reports.end() && report->second.state == NodeState::running &&
         !report->second.fetches_databases && peer.match != 0 &&
         report->second.applied.index + kCaughtUpLag >= cluster_.applied.index;
}

bool MembershipManager::is_silent(const Member& member) const {
  return !member.witness &&
         cluster_.silence_us(member.id) > 2 * to_us(node_.timing().degrade_after);
}

bool MembershipManager::can_lead(const Member& member, const Raft::PeerView& peer,
                                 Index last_index) const {
  if (!member.voter || member.witness || is_silent(member) ||
      !is_caught_up(member.id, peer, last_index))
    return false;
  const AppliedReport& report = cluster_.reports.at(member.id);
  return !report.is_short_of_space && report.reaches_majority;
}

bool MembershipManager::reaches_majority() const {
  const auto is_reached = [this](const Member& member) {
    return member.voter && (member.id == node_.id() || node_.reaches(member.id));
  };
  const auto reached =
      static_cast<std::size_t>(std::ranges::count_if(cluster_.membership.members, is_reached));
  return reached >= cluster_.membership.majority();
}

// As leader, makes one change at a time: promotes learners that have caught up, and takes nodes out
// of dual_write and back in.
void MembershipManager::update_members() {
  if (!cluster_.leads || is_changing_) return;
  const ConsensusDriver::View view = driver_.view();
  const std::int64_t now = node_.now_us();
  if (view.membership_index > cluster_.applied.index ||
      cluster_.applied.index < cluster_.leadership.term_start)
    return;
  for (Member member : cluster_.membership.members) {
    const auto peer = view.peers.find(member.id);
    const bool is_self = member.id == node_.id();
    if (peer == view.peers.end() && !is_self) continue;
    const bool hangs = !is_self && is_silent(member);
    const bool caught_up =
        is_self || (!hangs && is_caught_up(member.id, peer->second, view.last_index));
    const bool gone = hangs || (!is_self && now - peer->second.last_contact >
                                                to_us(node_.timing().degrade_after));
    const bool degrades = dual_write_degrade_ && cluster_.mode == ConsistencyMode::dual_write;
    if (!member.voter && caught_up && !awaits_a_database(cluster_, member)) {
      member.voter = true;
      member.out = false;
    } else if (degrades && gone && counts_for_dual_write(member)) {
      member.out = true;
    } else if (member.out && caught_up) {
      member.out = false;
    } else {
      continue;
    }
    return submit_change(std::move(member));
  }
  return_to_preferred_leader(view);
}

// Transfers leadership to the preferred leader once that has been healthy for a while.
void MembershipManager::return_to_preferred_leader(const ConsensusDriver::View& view) {
  const Member* self = cluster_.membership.find(node_.id());
  const auto preferred = std::ranges::find_if(cluster_.membership.members, &Member::preferred);
  const std::int64_t now = node_.now_us();
  const bool wanted =
      preferred != cluster_.membership.members.end() && (self == nullptr || !self->preferred);
  const auto peer = wanted ? view.peers.find(preferred->id) : view.peers.end();
  const bool is_well =
      peer != view.peers.end() && can_lead(*preferred, peer->second, view.last_index);
  if (!is_well) transfer_.withdraw();
  if (!is_well || transfer_.is_pending()) {
    preferred_well_since_us_ = now;
    return;
  }
  if (now - preferred_well_since_us_ < to_us(node_.timing().hand_back_after)) return;
  // If it does not take over, it is asked again after the same time.
  preferred_well_since_us_ = now;
  transfer_.begin(preferred->id, std::numeric_limits<std::int64_t>::max(), nullptr);
}

void MembershipManager::handle(const CallReply& reply) {
  if (removal_.is_removed(reply)) health_.go_down(NodeState::removed, removal_.error());
}

}  // namespace quorate
