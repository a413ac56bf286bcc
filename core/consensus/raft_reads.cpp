// Linearizable reads without log entries: read-index (thesis §6.4).
#include <algorithm>
#include <utility>

#include "core/consensus/raft.hpp"

namespace quorate {

void Raft::on(const ReadRequest& event) {
  if (role_ != Role::leader) {
    effects_.reads.push_back({.id = event.id});
    return;
  }
  // A new leader knows how far the log is committed only once an entry of its own term is.
  const Index index =
      enforces(Rule::reads_wait_for_own_term) ? std::max(commit_, term_start_) : commit_;
  const bool decides_alone = has_majority([this](const NodeId& id) { return id == config_.id; });
  if (!enforces(Rule::confirm_leadership_for_reads) || decides_alone) {
    effects_.reads.push_back({.id = event.id, .confirmed = true, .index = index});
    return;
  }
  open_round();
  // The read may be a follower's, which then has to apply the log up to the index.
  for (auto& [id, peer] : peers_)
    peer.heartbeat_due |= !peer.confirms_late || peer.told_commit < index;
  reads_.push_back({.id = event.id,
                    .index = index,
                    .round = round_,
                    .ask_all_at = now_ + config_.commit_notice_us});
}

// Returns 0 if every follower has been asked about every read.
TimeUs Raft::ask_all_at() const {
  // Those that all were asked about come first, and are many while no majority answers.
  const auto first = std::ranges::partition_point(
      reads_, [](const PendingRead& read) { return read.ask_all_at == 0; });
  return first == reads_.end() ? 0 : first->ask_all_at;
}

void Raft::ask_all() {
  for (auto& [id, peer] : peers_) peer.heartbeat_due = true;
  for (PendingRead& read : reads_) read.ask_all_at = 0;
}

// Everything in a step that needs confirmation by a majority shares one round, because its requests
// leave at the end of the step.
void Raft::open_round() {
  if (!std::exchange(round_opened_, true)) ++round_;
}

// A round is confirmed when a majority, including this node, has answered a request that was sent
// after it began.
void Raft::count_rounds() {
  if (beats_.empty() && reads_.empty()) return;
  const std::uint64_t confirmed = reached_by_majority(round_, &Progress::round);
  while (!beats_.empty() && beats_.front().round <= confirmed) {
    confirmed_at_ = beats_.front().began;
    beats_.pop_front();
  }
  while (!reads_.empty() && reads_.front().round <= confirmed) {
    effects_.reads.push_back(
        {.id = reads_.front().id, .confirmed = true, .index = reads_.front().index});
    reads_.pop_front();
  }
}

// A node that has answered a heartbeat does not help to elect another leader for an election
// timeout (hears_from_leader). The lease counts from when the heartbeat left, because the reply may
// have waited here for a long time if this process was suspended.
TimeUs Raft::lease_until() const {
  const bool has_lease = role_ == Role::leader && !handover_ && confirmed_at_ != 0;
  return has_lease ? confirmed_at_ + config_.election_timeout_us : 0;
}

void Raft::fail_reads() {
  for (const PendingRead& read : reads_) effects_.reads.push_back({.id = read.id});
  reads_.clear();
}

}  // namespace quorate
