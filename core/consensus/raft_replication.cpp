// Log replication: Raft §5.3 and §5.4, with pipelining (thesis §10.2.1) and fast backtracking over
// stale tails.
#include <algorithm>

#include "core/consensus/raft.hpp"

namespace quorate {

void Raft::handle(const NodeId& from, const AppendRequest& request) {
  AppendReply answer{.request_term = request.term, .round = request.round};
  const bool heard = hears_leader(from, request.term);
  answer.term = hard_.term;
  if (!heard) {
    answer.rejected = request.previous.index;
    return reply(from, answer);
  }
  leader_commit_ = request.commit;
  const Index compared = request.previous.index + request.entries.size();
  if (request.previous.index > log_.last_index()) {
    answer.rejected = request.previous.index;
    answer.hint = log_.last_at_most(log_.last_index(), request.previous.term);
    return reply(from, answer);
  }
  // Committed entries are the same on both sides (leader completeness), and compacted ones are not
  // here to compare.
  const Index floor = std::max(commit_, log_.base().index);
  if (request.previous.index >= floor &&
      log_.term_at(request.previous.index) != request.previous.term) {
    answer.rejected = request.previous.index;
    answer.hint = log_.last_at_most(request.previous.index - 1, request.previous.term);
    return reply(from, answer);
  }
  // No leader contradicts entries that are committed here, unless voters have forgotten their
  // promises because old files were put back.
  if (request.previous.index < floor && compared >= floor && floor <= log_.last_index() &&
      request.entries[floor - request.previous.index - 1].term != log_.term_at(floor)) {
    effects_.is_contradicted = true;
    return;
  }
  if (!enforces(Rule::never_truncate_committed) && request.previous.index >= log_.base().index &&
      request.previous.index < log_.last_index()) {
    truncate_from(request.previous.index + 1);
  }
  for (const Entry& entry : request.entries) {
    if (entry.index <= floor && entry.index <= log_.last_index()) continue;
    if (entry.index <= log_.last_index()) {
      if (log_.term_at(entry.index) == entry.term) continue;
      truncate_from(entry.index);
    }
    append(entry);
  }
  const Index cap = enforces(Rule::cap_commit_at_compared) ? compared : log_.last_index();
  const Index limit = std::min(request.commit, cap);
  advance_commit(limit);
  answer.success = true;
  answer.match = enforces(Rule::acknowledge_what_was_compared) ? compared : log_.last_index();
  reply(from, answer);
}

// Handles the part that all messages from a leader have in common. Returns false if the message is
// from an older term, or from the term that this node leads itself, which has no other leader.
bool Raft::hears_leader(const NodeId& from, Term term) {
  if (term < hard_.term || (term == hard_.term && role_ == Role::leader)) return false;
  become_follower(term, from);
  last_leader_contact_ = now_;
  reset_election_timer();
  return true;
}

// Raft §7. Until the snapshot is installed, the reply only says that this node is alive.
void Raft::handle(const NodeId& from, const SnapshotOffer& offer) {
  AppendReply answer{.request_term = offer.term, .round = offer.round};
  const bool heard = hears_leader(from, offer.term);
  answer.term = hard_.term;
  if (heard) {
    leader_commit_ = offer.commit;
    answer.success = commit_ >= offer.base.index;
    // Entries committed here are the same in the leader's log, and are durable when this reply
    // leaves.
    if (answer.success) answer.match = commit_;
    if (!answer.success) effects_.snapshot_wanted = offer;
  }
  reply(from, answer);
}

void Raft::handle(const NodeId& from, const AppendReply& answer) {
  if (answer.term > hard_.term) return become_follower(answer.term, {});
  if (role_ != Role::leader) return;
  if (answer.request_term != hard_.term && enforces(Rule::drop_stale_replies)) return;
  const auto found = peers_.find(from);
  if (found == peers_.end()) return;
  Progress& peer = found->second;
  peer.last_contact = now_;
  peer.answered = true;
  if (answer.round > peer.round) {
    peer.confirms_late = reached_by_majority(round_, &Progress::round) >= answer.round;
    peer.round = answer.round;
    count_rounds();
  }
  if (answer.round < peer.trusted_from_round) return;
  if (!answer.success) return on_rejection(peer, answer);

  const Index match = std::min(answer.match, log_.last_index());
  while (!peer.in_flight.empty() && peer.in_flight.front().first <= match) {
    peer.in_flight_bytes -= peer.in_flight.front().second;
    peer.in_flight.pop_front();
  }
  // A reply to an earlier request says nothing about the probe.
  if (peer.probing && answer.match + 1 >= peer.next) peer.probing = peer.probe_sent = false;
  if (match > peer.match) {
    peer.is_spare = reached_by_majority(log_.last_index(), &Progress::match) >= match;
    peer.match = match;
    peer.matched_in_round = round_;
    peer.next = std::max(peer.next, match + 1);
    commit_by_counting();
  }
}

// Returns whether the follower rejects what it had acknowledged before the request was sent. Its
// files have then gone back in time. The reply to a SnapshotOffer rejects no index.
bool Raft::has_forgotten(const Progress& peer, const AppendReply& answer) const {
  return answer.rejected != 0 && answer.rejected <= peer.match &&
         answer.round > peer.matched_in_round && enforces(Rule::notice_forgotten_entries);
}

void Raft::on_rejection(Progress& peer, const AppendReply& answer) {
  if (has_forgotten(peer, answer)) {
    open_round();
    peer.trusted_from_round = round_;
    peer.match = 0;
  } else if (answer.rejected <= peer.match || (peer.probing && answer.rejected != peer.next - 1)) {
    // An old reply: the logs are known to agree at this index, or another probe is under way.
    return;
  }
  peer.probing = true;
  peer.probe_sent = false;
  peer.in_flight.clear();
  peer.in_flight_bytes = 0;
  Index agreed = answer.rejected - 1;
  if (enforces(Rule::conflict_hint)) {
    agreed = std::min(agreed, log_.last_at_most(answer.hint.index, answer.hint.term).index);
  }
  peer.next = std::max(peer.match, agreed) + 1;
}

void Raft::request_heartbeats() {
  heartbeat_deadline_ = now_ + config_.heartbeat_us;
  open_round();
  ask_all();
  beats_.push_back({.round = round_, .began = now_});
  // A single voter is a majority by itself.
  count_rounds();
}

void Raft::send_appends() {
  for (auto& [id, peer] : peers_) {
    bool force = std::exchange(peer.heartbeat_due, false);
    // A lost probe is repeated with the next heartbeat.
    if (force) peer.probe_sent = false;
    if (!force && can_wait(peer)) continue;
    while (send_append(id, peer, force)) force = false;
  }
  tell_commit(false);
}

// Each message with entries costs a follower a flush. Where nodes share a disk or cores, that slows
// down the flushes that the client waits for.
bool Raft::can_wait(const Progress& peer) const {
  return peer.is_spare && !peer.probing && !handover_ && awaited_ < peer.next &&
         peer.supplied_at != 0 && now_ < peer.supplied_at + config_.spare_interval_us;
}

// Makes sure that every follower learns the commit index: now, or after the time during which the
// next entries may carry it.
void Raft::tell_commit(bool at_once) {
  bool all_know = true;
  TimeUs delay_us = config_.spare_interval_us;
  for (auto& [id, peer] : peers_) {
    const bool is_held_back = peer.next <= log_.last_index() && can_wait(peer);
    if (peer.told_commit >= commit_ && !is_held_back) continue;
    all_know = false;
    if (peer.told_commit < std::max(hurried_, term_start_)) delay_us = config_.commit_notice_us;
    peer.heartbeat_due |= at_once;
  }
  if (all_know || at_once) {
    notice_deadline_ = 0;
  } else if (notice_deadline_ == 0 || notice_deadline_ > now_ + delay_us) {
    notice_deadline_ = now_ + delay_us;
  }
}

// Sends the next entries, if there are any and the window is open. With `force`, sends a message
// even without entries. Returns true if there may be more to send.
bool Raft::send_append(const NodeId& to, Progress& peer, bool force) {
  // The next entries have been compacted.
  if (peer.next <= log_.base().index) {
    peer.told_commit = commit_;
    if (force) {
      effects_.send_now.push_back(
          {config_.id, to,
           SnapshotOffer{.term = hard_.term,
                         .base = log_.base(),
                         .commit = commit_,
                         .membership = log_.membership_at(log_.base().index),
                         .round = round_}});
    }
    return false;
  }
  const bool window_open = peer.in_flight.size() < config_.max_in_flight_messages &&
                           peer.in_flight_bytes < config_.max_in_flight_bytes;
  const bool has_more = peer.next <= log_.last_index();
  const bool may_send = peer.probing ? !peer.probe_sent : window_open && has_more;
  if (!force && !may_send) return false;

  AppendRequest request{.term = hard_.term,
                        .previous = {.index = peer.next - 1, .term = log_.term_at(peer.next - 1)},
                        .commit = commit_,
                        .round = round_};
  if (has_more && window_open && !peer.probing) {
    const bool bounded = enforces(Rule::bounded_appends);
    request.entries =
        log_.read(peer.next, log_.last_index(), bounded ? config_.max_append_bytes : SIZE_MAX);
    const std::size_t bytes = bytes_of(request.entries);
    peer.next += request.entries.size();
    peer.in_flight.emplace_back(peer.next - 1, bytes);
    peer.in_flight_bytes += bytes;
    peer.supplied_at = peer.next > log_.last_index() ? now_ : 0;
  }
  if (peer.probing) peer.probe_sent = true;
  peer.told_commit = commit_;
  // A leader may send its own entries before they are durable here, because it does not count
  // itself until they are (thesis §10.2.1).
  effects_.send_now.push_back({config_.id, to, std::move(request)});
  return !peer.probing && peer.next <= log_.last_index();
}

// An entry of the current term that is durable on a majority is committed, and so are all entries
// before it (Raft §5.3, §5.4.2).
void Raft::commit_by_counting() {
  const Index candidate = reached_by_majority(log_.persisted_index(), &Progress::match);
  if (candidate <= commit_) return;
  if (log_.term_at(candidate) != hard_.term && enforces(Rule::commit_current_term_only)) return;
  const bool is_awaited = awaited_ > commit_;
  advance_commit(candidate);
  if (is_awaited) tell_commit(true);
}

}  // namespace quorate
