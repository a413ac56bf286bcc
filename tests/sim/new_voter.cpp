// A node that rejoins gets its vote while its databases still lag behind its log.
#include <algorithm>

#include "tests/sim/world.hpp"

namespace quorate::sim {
namespace {

// Each round has one write.
constexpr std::int64_t kRejoinRoundUs = 20'000;
constexpr int kMaxRejoinRounds = 500;
// The node's databases stand still for most of the time.
constexpr int kRoundsBetweenStalls = 8;
constexpr std::int64_t kRejoinStallUs = 150'000;

// Returns 0 if the log does not have that entry.
Index promotion_in(const ExpectedLog& log, const NodeId& id) {
  const auto found = std::ranges::find_if(log.entries, [&](const Entry& entry) {
    if (entry.kind != EntryKind::membership) return false;
    const Membership members = parse_membership(*entry.payload).value();
    return members.has_voter(id) && members.find(id)->instance == log.instance;
  });
  return found == log.entries.end() ? 0 : found->index;
}

}  // namespace

// Its first `local` read must show every write before its promotion.
void World::check_new_voter() {
  Host* const head = leader();
  const auto found = std::ranges::find_if(
      hosts_, [head](const auto& host) { return host.get() != head && host->node; });
  if (head == nullptr || found == hosts_.end() || committed_membership()->voters() < 3 ||
      !is_whole() || !can_spare(**found))
    return;
  Host& host = **found;
  Ledger& ledger = scheduler_.random.chance(500) ? main_ : any_ledger();
  if (ledger.may_be_dropped) return;
  wipe(host);
  const std::int64_t first_key = next_key_;
  const auto serves = [&] { return host.node && host.node->serves(ledger.info.id); };
  for (int round = 0; round < kMaxRejoinRounds && !serves(); ++round) {
    for (const auto* executor : {&host.writer, &host.lanes}) {
      if (*executor && round % kRoundsBetweenStalls == 0)
        (*executor)->block_until(scheduler_.now_us() + kRejoinStallUs);
    }
    send_write_to(coordinator_of(*head), new_write(ledger, false), [] {}, kSecond);
    run_until_true(serves, kRejoinRoundUs);
  }
  const Index promotion = promotion_in(host.log, host.config.id);
  if (!serves()) return;
  std::optional<Result<QueryResponse>> answer;
  coordinator_of(host)
      .database(ledger.info)
      ->query({.sql = "SELECT value FROM counter WHERE id = 1", .parameters = {}},
              {.consistency = ReadConsistency::local,
               .deadline = deadline_at(scheduler_.now_us() + 5 * kSecond),
               .node = host.config.id},
              [&answer](Result<QueryResponse> given) { answer = std::move(given); });
  await(answer);
  if (!*answer)
    throw Violation("a new voter does not read" + in(ledger) + ": " + answer->error().message);
  std::int64_t floor = 0;
  for (auto write = writes_.lower_bound(first_key); write != writes_.end(); ++write) {
    if (write->second.index < promotion) floor = std::max(floor, write->second.value);
  }
  const auto value = std::get<std::int64_t>((*answer)->result.rows.at(0).at(0));
  trace("the voter since " + std::to_string(promotion) + " reads " + std::to_string(value));
  check_read(ledger, value, floor, "new voter's");
}

}  // namespace quorate::sim
