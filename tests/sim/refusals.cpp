// Refusals must be as reliable as acknowledgements. A write that changes a register only at a given
// version may be refused only if the register had another version at some point between request and
// response.
#include <algorithm>

#include "tests/sim/world.hpp"

namespace quorate::sim {
namespace {

constexpr std::size_t kVersionColumn = 2;

constexpr std::int64_t kDamaged = -1;

// Returns 0 if the register does not exist yet.
std::int64_t version_on(const MemoryDisk::Version& content, std::int64_t id) {
  if (content == nullptr) return 0;
  const MemoryTable* registers = content->tables.find("registers");
  const MemoryTable::SharedRow* row = registers == nullptr ? nullptr : registers->rows.find(id);
  if (row == nullptr) return 0;
  const auto* version = std::get_if<std::int64_t>(&(*row)->at(kVersionColumn));
  return version == nullptr ? kDamaged : *version;
}

}  // namespace

// Returns the latest version that any node has applied. Versions only grow, and only committed
// entries are applied.
std::int64_t World::register_version(Ledger& ledger, std::int64_t id) {
  std::int64_t& latest = ledger.register_versions[id];
  for (const auto& host : hosts_)
    latest = std::max(latest, version_on(host->content_of(ledger.info.id), id));
  return latest;
}

void World::check_refusal(const Write& write, std::int64_t version_before, const Error& error) {
  if (error.code != ErrorCode::version_conflict || !write.expected) return;
  if (write.expected->second != version_before) return;
  Index committed = 0;
  for (const auto& host : hosts_) {
    if (is_up(*host)) committed = std::max(committed, host->view().commit);
  }
  check_refusal_at(write, committed);
}

// A leader that fails to apply a committed entry still answers for it. The verdict then waits until
// another node shows what the entry did.
void World::check_refusal_at(const Write& write, Index committed) {
  const auto [id, version] = *write.expected;
  Ledger& ledger = *write.ledger;
  if (version != register_version(ledger, id) || ledger.may_be_dropped) return;
  if (decided_.size() <= committed || !is_applied_somewhere(ledger))
    return later(1'000, [this, &write, committed] { check_refusal_at(write, committed); });
  // The saboteur's wrong row may be this register.
  const auto is_damaged = [&](const auto& host) {
    return version_on(host->content_of(ledger.info.id), write.expected->first) == kDamaged;
  };
  if (std::ranges::any_of(hosts_, is_damaged)) return;
  throw Violation("write " + std::to_string(write.key) + " was refused, but register " +
                  std::to_string(id) + " had the version " + std::to_string(version) +
                  " that it names all the time");
}

// The nodes may have different settings.
std::int64_t World::longest_election_timeout_us() const {
  std::int64_t longest_us = 0;
  for (const auto& host : hosts_)
    longest_us = std::max(longest_us, to_us(host->timing.election_timeout));
  return longest_us;
}

// Sends requests to a node that still believes it is the leader, while its successor accepts
// writes. This includes changes to registers whose version only the successor knows.
void World::question(Host& former) {
  MultiDbCoordinator& coordinator = coordinator_of(former);
  Ledger& ledger = any_ledger();
  read_from(coordinator, ledger, ReadConsistency::linearizable, "", [] {});
  read_from(coordinator, ledger, ReadConsistency::leader, "", [] {});
  Write& write = new_write(ledger, true);
  const auto [id, version] = *write.expected;
  const bool is_news = version > version_on(former.content_of(ledger.info.id), id);
  send_write_to(is_news ? coordinator : coordinator_for_client(), write, [] {});
}

void World::question_again(Host& former) {
  if (!is_up(former) || !former.node->leads() || !disturbs_) return;
  question(former);
  later(20'000, [this, &former] { question_again(former); });
}

// While all is calm and there are no other clients, a leader sleeps until another one has taken its
// place. By the time it wakes up, it has received many requests that are valid according to its
// successor's data, but not according to its own.
void World::check_sleeping_leader() {
  Host* former = leader();
  if (embedded_ || committed_membership()->voters() < 3 || former == nullptr) return;
  const std::int64_t wakes_us = scheduler_.now_us() + 5 * longest_election_timeout_us();
  former->consensus->block_until(wakes_us);
  // Otherwise only its log hangs, so it runs the requests before it can hear of its successor.
  if (scheduler_.random.chance(500)) former->pause_until(wakes_us);
  run_until_true([&] { return leader() != former; }, 4 * longest_election_timeout_us());
  while (scheduler_.now_us() < wakes_us) {
    question(*former);
    run_until(scheduler_.now_us() + longest_election_timeout_us() / 4);
  }
  // Wait until all requests have been answered.
  run_until(scheduler_.now_us() + 5'000'000);
}

// A forwarded write is held up on its way to the leader. Its client is told `unknown`, tries again,
// and is refused. By the time the first attempt arrives, it would succeed.
void World::check_overtaken_attempt() {
  Host* const head = leader();
  const auto other = std::ranges::find_if(
      hosts_, [&](const auto& host) { return host.get() != head && host->node; });
  if (embedded_ || head == nullptr || other == hosts_.end()) return;
  Ledger& ledger = any_ledger();
  const auto write_at = [this, &ledger](std::int64_t version) -> Write& {
    Write& write = new_write(ledger, true);
    write.expected = {0, version};
    write.transaction.statements.back().parameters.positional = {write.key, 0, version};
    return write;
  };
  const auto send = [this](Host& host, Write& write, std::int64_t patience_us) {
    send_write_to(coordinator_of(host), write, [] {}, patience_us);
    network_.heal();
    run_until_true([&] { return write.answered == write.sent; }, 2'000'000);
  };
  const std::int64_t version = register_version(ledger, 0);
  Write& late = write_at(version + 1);
  late.transaction.key = {.key = "late", .request = {}, .keep_us = 1'000'000'000};
  network_.slow_down_to(head->config.id, scheduler_.random.between(50'000, 500'000));
  send(**other, late, 20'000);
  send(*head, late, 1'000'000);
  send(*head, write_at(version), 1'000'000);
  run_until(scheduler_.now_us() + 1'000'000);
  // An attempt that comes after the refusal must run, through whichever node.
  if (scheduler_.random.chance(500) || !late.is_refused || register_version(ledger, 0) == version)
    return;
  send(**other, late, 1'000'000);
  const bool has_other_reason = ledger.may_be_dropped || ledger.info.max_bytes != 0;
  if (late.is_refused && !has_other_reason)
    throw Violation("a write stays refused although it would succeed now");
}

// Only the database of a leader hangs, not its consensus: another node must take over. That
// takes a node with the data, so a snapshot that is still on its way has to arrive first.
void World::check_stalled_leader() {
  check_membership();
  Host* former = leader();
  if (committed_membership()->voters() < 3 || former == nullptr) return;
  const std::int64_t wakes_us = scheduler_.now_us() + 20'000'000;
  former->writer->block_until(wakes_us);
  if (!run_until_true([&] { return leader() != nullptr && leader() != former; }, 15'000'000))
    throw Violation("no progress: a leader whose database hangs keeps the leadership: " +
                    state_of_hosts());
  run_until(wakes_us + 1'000'000);
}

}  // namespace quorate::sim
