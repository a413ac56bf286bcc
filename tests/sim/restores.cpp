// A restore while all is calm, except that a node crashes or loses its files in the middle.
// Afterwards, every node must have the restored content and nothing that was written since the
// backup was taken.
#include <algorithm>

#include "engines/memory/memory_file.hpp"
#include "tests/sim/world.hpp"

namespace quorate::sim {
namespace {

constexpr int kMaxTries = 10;
constexpr const char* kMarker = "marker";

}  // namespace

// Retries until a leader responds.
Result<std::uint64_t> World::send_restore(Ledger& ledger, const RestoreRecord& record) {
  const std::int64_t end = scheduler_.now_us() + 20 * kSecond;
  while (scheduler_.now_us() < end) {
    auto answer = std::make_shared<std::optional<Result<std::uint64_t>>>();
    way_to(ledger)->restore(record, {.deadline = deadline_at(scheduler_.now_us() + 2 * kSecond)},
                            [answer](Result<std::uint64_t> index) { *answer = std::move(index); });
    await(*answer);
    const bool again = !**answer && ((*answer)->error().code == ErrorCode::no_leader ||
                                     (*answer)->error().outcome == Outcome::unknown ||
                                     (*answer)->error().code == ErrorCode::leadership_lost ||
                                     (*answer)->error().code == ErrorCode::deadline_exceeded);
    if (!again) return **answer;
    run_until(scheduler_.now_us() + 100'000);
  }
  throw Violation("no progress: a piece of a restore is not taken although all is calm");
}

Result<std::uint64_t> World::send_restore(Ledger& ledger, const std::string& file,
                                          const RestoreEnd& end, bool may_strike) {
  const auto strike_at = static_cast<std::size_t>(
      scheduler_.random.between(0, static_cast<std::int64_t>(file.size())));
  bool struck = !may_strike || scheduler_.random.chance(300);
  for (std::size_t offset = 0; offset < file.size();) {
    const auto size = static_cast<std::size_t>(
        scheduler_.random.between(1, static_cast<std::int64_t>(file.size())));
    RestoreRecord chunk{.offset = offset, .bytes = file.substr(offset, size)};
    if (auto sent = send_restore(ledger, chunk); !sent) return sent;
    offset += chunk.bytes.size();
    // Another client starts a restore.
    if (scheduler_.random.chance(50)) {
      if (auto sent = send_restore(ledger, {.offset = 0, .bytes = "another file"}); !sent)
        return sent;
    }
    if (struck || offset < strike_at) continue;
    struck = true;
    Host& host = any_host();
    if (!is_up(host) || host.is_witness) continue;
    if (&host != leader() && committed_membership()->voters() > 2 &&
        scheduler_.random.chance(500)) {
      wipe(host);
    } else {
      crash(host, true);
    }
  }
  return send_restore(ledger, {.end = end});
}

// A linearizable read that starts after the restore was acknowledged must not see what it has
// replaced.
void World::check_not_marked(Ledger& ledger) {
  const std::int64_t end = scheduler_.now_us() + 20 * kSecond;
  for (bool told = false; !told;) {
    if (scheduler_.now_us() > end)
      throw Violation("no progress: nothing can be read after a restore");
    auto answer = std::make_shared<std::optional<Result<QueryResponse>>>();
    way_to(ledger)->query({.sql = std::string("SELECT id FROM ") + kMarker},
                          {.deadline = deadline_at(scheduler_.now_us() + 2 * kSecond)},
                          [answer](Result<QueryResponse> result) { *answer = std::move(result); });
    await(*answer);
    if (**answer) throw Violation("a linearizable read saw what a restore had replaced before");
    told = (*answer)->error().code == ErrorCode::sql_error;
  }
}

void World::create_table_in_calm(Ledger& ledger, const std::string& name) {
  auto done = std::make_shared<bool>(false);
  Transaction transaction{.id = name};
  transaction.statements = {{.sql = "CREATE TABLE " + name + " (id INTEGER PRIMARY KEY)"}};
  way_to(ledger)->write(std::move(transaction),
                        {.deadline = deadline_at(scheduler_.now_us() + 10 * kSecond)},
                        [done](const auto& receipt) {
                          if (!receipt)
                            throw Violation("a write in calm failed: " + receipt.error().message);
                          *done = true;
                        });
  run_until_done(*done, 20 * kSecond, "a write in calm");
}

void World::check_restore() {
  if (leader() == nullptr || !scheduler_.random.chance(300)) return;
  Ledger& any = any_ledger();
  Ledger& ledger = any.may_be_dropped || any.info.max_bytes != 0 ? main_ : any;
  // The outcome of earlier writes may still be open. Once a later one is committed, they have been
  // decided.
  create_table_in_calm(ledger, "before_restore");
  const Host* source = leader();
  if (source == nullptr) return;
  const std::string file = encode_content(*source->content_of(ledger.info.id));
  trace("a restore of what " + source->config.id + " has" + in(ledger));
  // Whatever is written from here on must be gone after the restore.
  create_table_in_calm(ledger, kMarker);

  const RestoreEnd end{.token = {scheduler_.random.next(), scheduler_.random.next()},
                       .total_bytes = file.size(),
                       .digest = digest_of(file),
                       .is_base = true};
  Result<std::uint64_t> index = send_restore(ledger, file, end, true);
  // The new leader may not have received the whole file.
  for (int tries = 1; !index && tries < kMaxTries; ++tries) {
    if (index.error().code != ErrorCode::node_unavailable) break;
    run_until(scheduler_.now_us() + kSecond);
    // Losing a second node might be one too many.
    index = send_restore(ledger, file, end, false);
  }
  if (!index) throw Violation("a restore in calm failed: " + index.error().message);
  ++summary_.restores;
  check_not_marked(ledger);
  const Result<std::uint64_t> again = send_restore(ledger, {.end = end});
  if (!again || *again != *index)
    throw Violation("a restore that is asked for again is not the same");
  run_until(scheduler_.now_us() + 5 * kSecond);
  check_membership();
  const auto has_marker = [&ledger](const auto& host) {
    const MemoryDisk::Version content = host->content_of(ledger.info.id);
    return content != nullptr && content->tables.find(kMarker) != nullptr;
  };
  // A node that was away may take long to fetch the content.
  if (!run_until_true([&] { return std::ranges::none_of(hosts_, has_marker); }, 20 * kSecond)) {
    const auto& host = *std::ranges::find_if(hosts_, has_marker);
    throw Violation(host->config.id + " has what a restore should have replaced");
  }
  // Wait until the entry that opened the last leader's term is on all nodes.
  run_until(scheduler_.now_us() + kSecond);
}

}  // namespace quorate::sim
