// The guarantees that concern the databases besides `main`.
#include <algorithm>
#include <utility>

#include "base/util/error_reason.hpp"
#include "core/wire/batch_codec.hpp"
#include "tests/sim/world.hpp"

namespace quorate::sim {

// Builds the catalog that every node must arrive at.
void World::follow_log(const Host& host, Index commit) {
  for (Index index = catalog_.position().index + 1; index <= commit && host.log.holds(index);
       ++index) {
    const Entry& entry = host.log.at(index);
    if (is_unfinished_part(entry)) ledgers_.at(entry.database).unfinished_parts.insert(index);
    if (entry.kind == EntryKind::mode) logged_modes_[index] = decode_mode(*entry.payload).value();
    if (entry.kind == EntryKind::membership)
      logged_members_[index] = parse_membership(*entry.payload).value();
    [[maybe_unused]] const Result<void> changed = catalog_.apply(entry);
  }
}

// Whether some replica has all of the database's entries that are known to be committed.
bool World::is_applied_somewhere(const Ledger& ledger) const {
  const DatabaseRecord* record = catalog_.find(ledger.info.id);
  return record == nullptr || std::ranges::any_of(hosts_, [&](const auto& host) {
           const MemoryDisk::Version content = host->content_of(ledger.info.id);
           return content != nullptr && content->meta->applied.index >= record->last.index;
         });
}

void World::see_naming(Ledger& ledger, const Result<DatabaseInfo>& info) {
  ledger.is_named = info.has_value();
  if (info) ledger.info.created_index = info->created_index;
  ledger.is_refused = !info && info.error().outcome == Outcome::not_applied &&
                      info.error().reason == ErrorReason::database_exists;
  bool has_rival = false;
  for (const auto& [id, other] : ledgers_) {
    if (&other == &ledger || other.info.name != ledger.info.name) continue;
    has_rival |= !other.is_refused;
    if (info && other.is_named && !other.may_be_dropped)
      throw Violation("the name " + ledger.info.name + " was given twice");
  }
  if (ledger.is_refused && !has_rival)
    throw Violation("the name " + ledger.info.name + " is refused, but was never given");
}

// `before` has what was known when the list was requested.
void World::check_list(const std::map<DatabaseId, Ledger>& before, const DatabasePage& page) {
  for (const auto& [id, then] : before) {
    if (then.is_main()) continue;
    const bool is_listed = std::ranges::count(page.databases, id, &DatabaseInfo::id) != 0;
    if (is_listed && (then.is_dropped || then.is_refused))
      throw Violation("a list has a database that was deleted or refused" + in(then));
    if (!is_listed && then.is_named && !ledgers_.at(id).may_be_dropped)
      throw Violation("a list lacks a database that was created" + in(then));
  }
}

// Checks why a write or a linearizable read has failed.
void World::check_failure(const Ledger& ledger, const Error& error) {
  const bool is_full = error.reason == ErrorReason::database_full;
  if (is_full) ++summary_.databases.full;
  const bool has_no_cause =
      (is_full && ledger.info.max_bytes == 0) ||
      (error.reason == ErrorReason::unknown_database && !ledger.may_be_dropped) ||
      (!ledger.is_main() &&
       (error.code == ErrorCode::sql_error || error.code == ErrorCode::idempotency_key_reused));
  if (has_no_cause) throw Violation("a request" + in(ledger) + " fails: " + error.message);
}

// A write may run under any mode and members that were in force while it was under way.
void World::check_receipt(const Write& write, const WriteReceipt& receipt) {
  const std::string which = "write " + std::to_string(write.key) + in(*write.ledger);
  ++summary_.databases.writes;
  if (write.is_too_late) throw Violation(which + " succeeded after the deletion");
  const auto always = [&](const auto& by_index, const auto& holds) {
    const Index since = std::min(write.settings_index, receipt.index);
    return std::all_of(std::prev(by_index.upper_bound(since)), by_index.upper_bound(receipt.index),
                       [&](const auto& each) { return holds(each.second); });
  };
  // Only a node that has failed since may know of the commit.
  if (catalog_.position().index < receipt.index) return;
  if (receipt.mode != ConsistencyMode::dual_write) {
    const auto is_dual = [](ConsistencyMode mode) { return mode == ConsistencyMode::dual_write; };
    if (write.transaction.mode || always(logged_modes_, is_dual))
      throw Violation(which + " was committed without dual_write");
    return;
  }
  for (const auto& host : hosts_) {
    const auto counts = [&](const Membership& membership) {
      const Member* member = membership.find(host->config.id);
      return member != nullptr && counts_for_dual_write(*member);
    };
    if (always(logged_members_, counts) &&
        !prepared_[receipt.transaction_id].contains(host->config.id))
      throw Violation("dual_write acknowledged " + which + " without " + host->config.id);
  }
}

// Writes to one database only, until every data node has cut its log beyond where it ends now. A
// snapshot that was lent holds the log for a minute.
void World::check_compaction() {
  Ledger& ledger = pick_ledger([](const Ledger& each) {
    return each.is_usable && !each.may_be_dropped && each.info.max_bytes == 0;
  });
  const Index end = catalog_.position().index;
  const auto is_cut = [&] {
    return std::ranges::all_of(hosts_, [end](const auto& host) {
      return host->is_witness || host->log.base.index >= end;
    });
  };
  for (int writes = 0; !is_cut(); ++writes) {
    if (writes == 400) throw Violation("the log is not compacted: " + state_of_hosts());
    Write& write = new_write(ledger, false);
    send_write(write, [] {});
    run_until_true([&write] { return write.answered == write.sent; }, 5 * kSecond);
    if (writes > 150) run_until(scheduler_.now_us() + kSecond / 2);
  }
}

// This also ends transactions that their clients have left, which keep a database open.
void World::write_to_each_database() {
  check_membership();
  for (auto& [id, ledger] : ledgers_) {
    if (!ledger.is_usable || catalog_.find(id) == nullptr) continue;
    for (int tries = 1;; ++tries) {
      Write& write = new_write(ledger, false);
      send_write(write, [] {});
      run_until_true([&write] { return write.answered == write.sent; }, 5 * kSecond);
      if (write.outcome == Outcome::applied || (ledger.info.max_bytes != 0 && tries > 1)) break;
      if (tries == 10)
        throw Violation("no progress: no write succeeds" + in(ledger) + ": " + state_of_hosts());
    }
  }
}

// Returns what the host has not done yet although all is calm; empty if nothing.
std::string World::left_to_do(Host& host) {
  if (!host.node || !has_all(host)) return "lacks databases";
  for (const auto& [id, record] : catalog_.records()) {
    const MemoryDisk::Version content = host.content_of(id);
    const Index applied = content == nullptr ? record.created.index : content->meta->applied.index;
    if (applied < record.last.index) return "is behind" + in(ledgers_.at(id));
  }
  const std::vector<DatabaseId> stored = open_store(host)->list().value();
  for (const DatabaseId id : stored) {
    if (catalog_.find(id) == nullptr) return "keeps files" + in(ledgers_.at(id));
    if (host.is_open(id)) return "keeps the replica open" + in(ledgers_.at(id));
  }
  return {};
}

void World::check_databases() {
  for (auto& host : hosts_) {
    for (int seconds = 0; !host->is_witness && !left_to_do(*host).empty(); ++seconds) {
      if (seconds == 90)
        throw Violation(host->config.id + " " + left_to_do(*host) + ": " + state_of_hosts());
      run_until(scheduler_.now_us() + kSecond);
    }
    if (host->is_witness) continue;
    const Catalog known = host->node->catalog().read([](const Catalog& own) { return own; });
    for (const auto& [id, ledger] : ledgers_) {
      if (ledger.is_main()) continue;
      const DatabaseRecord* expected = catalog_.find(id);
      const DatabaseRecord* found = known.find(id);
      const bool is_named = expected != nullptr && !expected->info.name.empty();
      if (is_named ? found == nullptr || found->info != expected->info
                   : found != nullptr && !found->info.name.empty())
        throw Violation("the catalog of " + host->config.id + " is wrong" + in(ledger));
      if (is_named ? ledger.is_refused || ledger.is_dropped
                   : ledger.is_named && !ledger.may_be_dropped)
        throw Violation("the catalog is not as its operator was told" + in(ledger));
      if (is_named && ledger.is_usable) check_replica(*host, ledger);
    }
  }
}

void World::check_replica(const Host& host, const Ledger& ledger) {
  const MemoryDisk::Version content = host.content_of(ledger.info.id);
  const std::string where = " on " + host.config.id + in(ledger);
  if (content == nullptr) throw Violation("there is no replica" + where);
  check_journal(host, ledger);
  const std::uint64_t limit = ledger.may_be_unlimited ? 0 : ledger.info.max_bytes;
  if (limit != 0 && content_bytes(*content) > limit)
    throw Violation("the size limit is exceeded" + where);
  const auto first = std::ranges::find_if(hosts_, [](const auto& one) { return !one->is_witness; });
  const MemoryDisk::Version other = (*first)->content_of(ledger.info.id);
  if (content->meta->applied == other->meta->applied &&
      (digest_content(*content) != digest_content(*other) ||
       content->meta->digest != other->meta->digest))
    throw Violation("the replica differs from the others" + where);
}

}  // namespace quorate::sim
