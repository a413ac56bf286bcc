// Faults that neither end a process nor pass soon. With a healthy majority, writes must succeed
// again. If they do not, or would not without one more node, the status must say so.
#include <utility>

#include "server/health/cluster_verdicts.hpp"
#include "tests/sim/world.hpp"

namespace quorate::sim {
namespace {

constexpr std::int64_t kBackWithinUs = 20 * kSecond;

enum class LastingFault : std::uint8_t {
  leader_cannot_send,
  leader_hears_nobody,
  leader_misses_one,
  leaders_database_hangs,
  leaders_log_hangs,
  followers_log_hangs,
  all_other_logs_hang,
  followers_lose_link,
};

}  // namespace

bool World::is_served_through(const Host& entrance) {
  for (const std::int64_t end_us = scheduler_.now_us() + kBackWithinUs;
       scheduler_.now_us() < end_us; run_until(scheduler_.now_us() + kSecond / 2)) {
    Write& write = new_write(main_, false);
    write.transaction.mode.reset();
    send_write_to(coordinator_of(entrance), write, [] {}, kSecond);
    run_until_true([&write] { return write.answered != 0; }, 2 * kSecond);
    if (write.outcome == Outcome::applied) return true;
  }
  return false;
}

ClusterStatus World::status_at(const Host& entrance) {
  std::optional<Result<ClusterStatus>> status;
  coordinator_of(entrance).status(
      {.deadline = deadline_at(scheduler_.now_us() + kSecond)},
      [&status](Result<ClusterStatus> given) { status = std::move(given); });
  await(status);
  return status.value().value();
}

void World::check_service(const Host& entrance, bool has_majority) {
  if (is_served_through(entrance)) return;
  const ClusterStatus status = status_at(entrance);
  if (has_majority && (degrades_ || status.mode == ConsistencyMode::quorum))
    throw Violation("no progress: a healthy majority does not serve: " + state_of_hosts());
  if (can_commit(status, {.degrades = degrades_}).is_ok())
    throw Violation("no write succeeds, but the status passes: " + state_of_hosts());
}

void World::check_safe_to_stop(Host& stopped, const Host& entrance) {
  if (!safe_to_stop(status_at(entrance), {.degrades = degrades_}, {stopped.config.id}).is_ok())
    return;
  crash(stopped, false);
  // The promise is that the others elect a leader. The entrance may have no link to that one.
  run_until_true([this] { return leader() != nullptr; }, kBackWithinUs);
  if (leader() == nullptr || !is_served_through(*leader()))
    throw Violation(stopped.config.id + " was not safe to stop: " + state_of_hosts());
  start(stopped);
}

void World::check_lasting_fault() {
  check_membership();
  Host* const head = leader();
  std::vector<Host*> others;
  for (const auto& host : hosts_) {
    if (host.get() != head && is_up(*host)) others.push_back(host.get());
  }
  if (head == nullptr || committed_membership()->voters() < 3 || has_corrupted_) return;
  // Clients come through a data node that the fault spares, as far as there is one.
  std::ranges::partition(others, &Host::is_witness);
  Host& victim = *others.front();
  const Host& entrance = *others.back();
  const NodeId& id = head->config.id;
  const std::int64_t end_us = scheduler_.now_us() + kBackWithinUs + 5 * kSecond;
  const auto fault = static_cast<LastingFault>(
      scheduler_.random.between(0, std::to_underlying(LastingFault::followers_lose_link)));
  trace("lasting fault " + std::to_string(std::to_underlying(fault)));
  for (const Host* other : others) {
    const NodeId& peer = other->config.id;
    if (fault == LastingFault::leader_cannot_send) network_.cut(id, peer);
    if (fault == LastingFault::leader_hears_nobody) network_.cut(peer, id);
    if (fault == LastingFault::all_other_logs_hang) other->consensus->block_until(end_us);
  }
  if (fault == LastingFault::leader_misses_one) network_.cut(victim.config.id, id);
  if (fault == LastingFault::leaders_database_hangs) head->writer->block_until(end_us);
  if (fault == LastingFault::leaders_log_hangs) head->consensus->block_until(end_us);
  if (fault == LastingFault::followers_log_hangs) victim.consensus->block_until(end_us);
  if (fault == LastingFault::followers_lose_link)
    network_.close_link(victim.config.id, entrance.config.id);

  check_service(entrance, fault != LastingFault::all_other_logs_hang);
  if (fault == LastingFault::followers_lose_link) {
    run_until(scheduler_.now_us() + LinkWatch::kPatienceUs + 2 * kSecond);
    check_safe_to_stop(*head, entrance);
  }
  network_.heal();
  if (fault >= LastingFault::leaders_database_hangs && fault <= LastingFault::all_other_logs_hang)
    run_until(end_us);
  run_until(scheduler_.now_us() + 2 * kSecond);
}

}  // namespace quorate::sim
