// Elections: Raft §5.2 and §5.4.1, with pre-vote (thesis §9.6) and check-quorum (thesis §6.2).
#include "core/consensus/raft.hpp"

namespace quorate {

void Raft::reset_election_timer() {
  const auto spread = static_cast<std::uint64_t>(config_.election_timeout_us);
  // A node that could only hand leadership over waits until no other node seems able to win.
  const TimeUs patience = config_.election_timeout_us * (is_fit_to_lead() ? 1 : 3);
  election_deadline_ = now_ + patience + static_cast<TimeUs>(random_ % spread);
}

// Sets the time of the next campaign in case this one fails. It comes sooner than an election
// timeout, because the leader is known to be gone.
void Raft::reset_campaign_timer() {
  const auto spread = static_cast<std::uint64_t>(config_.election_timeout_us / 2);
  election_deadline_ =
      now_ + config_.election_timeout_us / 2 + static_cast<TimeUs>(random_ % spread);
}

// Stickiness: a node that heard from a leader less than an election timeout ago does not help to
// replace it.
bool Raft::hears_from_leader() const {
  if (role_ == Role::leader) return true;
  if (!enforces(Rule::stickiness_ends)) return !leader_.empty();
  return !leader_.empty() && now_ - last_leader_contact_ < config_.election_timeout_us;
}

// A log that ends before a committed index cannot win, unless a voter has forgotten entries. This
// node may be that voter, so it does not judge by its own log alone.
bool Raft::lacks_committed(const Position& last) const {
  return last.index < leader_commit_ && enforces(Rule::vote_for_what_is_committed);
}

void Raft::start_pre_vote() {
  if (!may_campaign()) return reset_election_timer();
  if (is_fit_to_lead()) {
    reset_campaign_timer();
  } else {
    reset_election_timer();
  }
  if (!enforces(Rule::pre_vote)) return start_election(false);
  role_ = Role::pre_candidate;
  leader_.clear();
  votes_ = {config_.id};
  for (const Member& member : membership().members) {
    if (member.id == config_.id || !member.voter) continue;
    reply(member.id, VoteRequest{.pre = true, .term = hard_.term + 1, .last_log = log_.last()});
  }
  count_votes();
}

void Raft::on(const Campaign&) {
  if (role_ == Role::follower && is_fit_to_lead() && !hears_from_leader()) start_pre_vote();
}

void Raft::on(const Resign& event) {
  if (role_ != Role::leader || event.term != hard_.term) return;
  become_follower(hard_.term, {});
  election_deadline_ += 4 * config_.election_timeout_us;
}

void Raft::start_election(bool transfer) {
  reset_campaign_timer();
  set_hard_state({.term = hard_.term + 1, .voted_for = config_.id});
  role_ = Role::candidate;
  leader_.clear();
  // The node's own vote counts once it is durable, see on(Persisted).
  votes_.clear();
  for (const Member& member : membership().members) {
    if (member.id == config_.id || !member.voter) continue;
    reply(member.id,
          VoteRequest{.transfer = transfer, .term = hard_.term, .last_log = log_.last()});
  }
}

void Raft::count_votes() {
  if (lacks_committed(log_.last())) return;
  if (!has_majority([this](const NodeId& id) { return votes_.contains(id); })) return;
  if (role_ == Role::pre_candidate) return start_election(false);
  if (role_ == Role::candidate) become_leader();
}

void Raft::become_leader() {
  role_ = Role::leader;
  leader_ = config_.id;
  peers_.clear();
  handover_.reset();
  follow_membership();
  round_ = 0;
  round_opened_ = false;
  beats_.clear();
  confirmed_at_ = 0;
  term_start_ = log_.last_index() + 1;
  awaited_ = term_start_;
  notice_deadline_ = 0;
  heartbeat_deadline_ = now_;
  if (enforces(Rule::noop_opens_term))
    append(EntryKind::noop, std::make_shared<const std::string>());
  request_heartbeats();
}

void Raft::step_down_without_quorum() {
  const auto is_alive = [this](const NodeId& id) {
    if (id == config_.id) return true;
    const auto peer = peers_.find(id);
    return peer != peers_.end() && now_ - peer->second.last_contact < config_.election_timeout_us;
  };
  if (!has_majority(is_alive) && enforces(Rule::check_quorum)) become_follower(hard_.term, {});
}

void Raft::handle(const NodeId& from, const VoteRequest& request) {
  const auto answer = [&](bool granted) {
    // The true term tells a pre-candidate that it has fallen behind.
    const bool hides = request.pre && !granted && !enforces(Rule::pre_vote_tells_true_term);
    reply(from, VoteReply{.pre = request.pre,
                          .term = hides ? 0 : hard_.term,
                          .request_term = request.term,
                          .granted = granted});
  };
  const bool sticks = hears_from_leader() && from != leader_ && !request.transfer;
  if (sticks && enforces(Rule::pre_vote)) return answer(false);
  if (!enforces(Rule::vote_without_own_view) && !membership().has_voter(from)) return answer(false);

  const Position last = log_.last();
  const bool has_own_log =
      request.last_log.term > last.term ||
      (request.last_log.term == last.term && request.last_log.index >= last.index);
  const bool up_to_date = (has_own_log && !lacks_committed(request.last_log)) ||
                          !enforces(Rule::vote_for_up_to_date_log);
  if (request.pre) return answer(request.term > hard_.term && up_to_date);

  if (request.term > hard_.term) become_follower(request.term, {});
  const bool free =
      hard_.voted_for.empty() || hard_.voted_for == from || !enforces(Rule::one_vote_per_term);
  const bool granted = request.term == hard_.term && free && up_to_date;
  if (granted) {
    if (hard_.voted_for != from) set_hard_state({.term = hard_.term, .voted_for = from});
    reset_election_timer();
  }
  answer(granted);
}

void Raft::handle(const NodeId& from, const VoteReply& vote) {
  if (vote.term > hard_.term && !(vote.pre && vote.granted)) return become_follower(vote.term, {});
  const Role expected_role = vote.pre ? Role::pre_candidate : Role::candidate;
  const Term expected_term = vote.pre ? hard_.term + 1 : hard_.term;
  const bool current = vote.request_term == expected_term || !enforces(Rule::drop_stale_replies);
  if (role_ != expected_role || !current || !vote.granted) return;
  votes_.insert(from);
  count_votes();
}

}  // namespace quorate
