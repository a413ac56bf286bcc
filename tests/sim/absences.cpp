// Nodes that are away for a long time, or for good. The remaining ones must be able to continue.
#include <algorithm>

#include "tests/sim/world.hpp"

namespace quorate::sim {

void World::expect_writes(const char* when) {
  const auto writes_succeed = [this, before = summary_.applied] {
    return summary_.applied >= before + 3;
  };
  if (run_until_true(writes_succeed, 20 * kSecond)) return;
  throw Violation(std::string("no progress: no write succeeds ") + when + ": " + state_of_hosts());
}

// A data node is away until the leader's log starts after the end of its own. When it comes back,
// the leader is lost. The others must still have everything that was acknowledged, even if it is
// only in a witness's log.
void World::check_absence() {
  Host* const lost = leader();
  if (lost == nullptr || committed_membership()->voters() != 3 || !is_whole()) return;
  const bool keeps_little = limits_.witness_retain_bytes < CoreLimits{}.witness_retain_bytes;
  if (keeps_little || !scheduler_.random.chance(500)) return;
  const auto away = std::ranges::find_if(hosts_, [&](const auto& host) {
    return host.get() != lost && host->node && committed_membership()->has_voter(host->config.id);
  });
  if (away == hosts_.end()) return;
  const Index last = (*away)->log.last_index();
  crash(**away, false);
  const bool compacts = lost->limits.log_retain_bytes < CoreLimits{}.log_retain_bytes;
  run_until_true([&] { return lost->log.base.index > last; }, (compacts ? 20 : 1) * kSecond);
  if (leader() != lost) return start(**away);
  crash(*lost, false);
  start(**away);
  expect_writes("although a majority has everything");
  start(*lost);
  check_membership();
}

// One of two data nodes is away, and may come back with a damaged `main`. The leader is lost just
// when that node has a new `main` or a shorter log. The witness has the rest of every database.
void World::check_loss_during_catch_up() {
  Host* const lost = leader();
  const Membership& members = *committed_membership();
  const bool keeps_little = limits_.witness_retain_bytes < CoreLimits{}.witness_retain_bytes;
  if (lost == nullptr || members.voters() != 3 || !is_whole() || keeps_little ||
      std::ranges::none_of(members.members, &Member::witness))
    return;
  const auto found = std::ranges::find_if(hosts_, [&](const auto& host) {
    return host.get() != lost && host->node && members.has_voter(host->config.id);
  });
  if (found == hosts_.end() || !has_all(**found)) return;
  Host& away = **found;
  const Index last = away.log.last_index();
  crash(away, false);
  run_until(scheduler_.now_us() + 4 * kSecond);
  if (leader() != lost) return start(away);
  const bool repairs = away.repairs = scheduler_.random.chance(500);
  start(away);
  const auto has_moved = [&] { return repairs ? !away.repairs : away.log.base.index > last; };
  // The snapshot gets a head start on the log.
  away.log.is_full = repairs;
  run_until_true(has_moved, kSecond);
  away.log.is_full = false;
  if (!run_until_true(has_moved, 5 * kSecond) || leader() != lost) return;
  crash(*lost, false);
  expect_writes("although the witness has everything");
  if (!run_until_true([&] { return away.node && has_all(away); }, 5 * kSecond))
    throw Violation(away.config.id + " lacks databases although the witness has their entries");
  start(*lost);
  check_membership();
}

// The leader of a two-node cluster removes itself and crashes before the other node hears of it.
void World::check_removal_from_two() {
  Host* const removed = leader();
  if (removed == nullptr || committed_membership()->voters() != 2 || !is_whole()) return;
  const Index last = removed->log.last_index();
  coordinator_of(*removed).change_member(
      {.member = {.id = removed->config.id}, .remove = true},
      {.deadline = deadline_at(scheduler_.now_us() + kSecond)},
      [this](const Result<std::uint64_t>& index) {
        trace(index ? "the leader is removed"
                    : "the leader is not removed: " + index.error().message);
      });
  const auto has_entry = [&] {
    return std::ranges::any_of(removed->log.entries, [&](const Entry& entry) {
      return entry.index > last && entry.kind == EntryKind::membership;
    });
  };
  run_until_true(has_entry, kSecond / 2);
  network_.lose_in_flight_from(removed->config.id);
  if (is_up(*removed)) crash(*removed, true);
  expect_writes("although both of two nodes are up");
  check_membership();
}

// The leader gives up a transaction of which a part is already in its log, while it waits for
// another node to take over, which never does. What it writes next must not mix with that part.
void World::check_failed_handover() {
  constexpr std::size_t kPartOfWrite = 60;
  Host* const before = leader();
  const Membership& members = *committed_membership();
  if (before == nullptr || members.voters() < 3 || part_bytes_ > kPartOfWrite || !is_whole())
    return;
  const auto successor = std::ranges::find_if(hosts_, [&](const auto& host) {
    return host.get() != before && host->node && members.has_voter(host->config.id);
  });
  if (successor == hosts_.end()) return;
  const std::int64_t timeout_us = to_us(before->timing.election_timeout);
  const NodeId& id = before->config.id;
  // The leader hears from its followers, but ever later: what it proposes now is committed only
  // when the transfer has failed.
  network_.slow_down_to(id, timeout_us * 8 / 10);
  run_until(scheduler_.now_us() + timeout_us / 2);
  network_.slow_down_to(id, timeout_us * 3 / 2);
  MultiDbCoordinator& coordinator = coordinator_of(*before);
  const Index last = before->log.last_index();
  Ledger& ledger = any_ledger();
  Write& write = new_write(ledger, false);
  send_write_to(coordinator, write, [] {}, timeout_us / 10);
  run_until_true([&] { return before->log.last_index() > last; }, timeout_us / 10);
  coordinator.transfer_leadership(
      (*successor)->config.id, {.deadline = deadline_at(scheduler_.now_us() + 2 * timeout_us)},
      [this](const Result<std::uint64_t>& index) {
        trace(index ? "leadership is handed over" : "no handover: " + index.error().message);
      });
  run_until_true([&] { return write.answered == write.sent; }, timeout_us / 4);
  for (int i = 0; i < 3; ++i) send_write_to(coordinator, new_write(ledger, false), [] {});
  run_until(scheduler_.now_us() + 2 * timeout_us);
  network_.heal();
  const auto are_answered = [this] {
    return std::ranges::all_of(
        writes_, [](const auto& each) { return each.second.answered == each.second.sent; });
  };
  if (!run_until_true(are_answered, 20 * kSecond))
    throw Violation("no progress: no write succeeds after a handover that failed");
  check_membership();
}

}  // namespace quorate::sim
