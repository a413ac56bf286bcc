#include "server/cli/backup_history.hpp"

#include <algorithm>
#include <cctype>
#include <iterator>

#include "clients/cli/terminal/text_table.hpp"
#include "core/wire/batch_codec.hpp"
#include "engines/sqlite/pages/layout/page_changes.hpp"
#include "server/backup/format/database_list.hpp"
#include "server/diff/batch_summaries.hpp"

namespace quorate {
namespace {

// A log entry that has changed something.
struct LoggedEntry {
  Index index = 0;
  std::int64_t time_ms = 0;
  std::string text = {};
};

// `changes` has those of the transaction's entries before this one. The text is empty if the entry
// completes nothing that is to be shown.
Result<LoggedEntry> done_by(const Entry& entry, const BackedUpDatabase& database,
                            std::string& changes, const std::string& table) {
  if (entry.kind == EntryKind::restore) {
    const auto record = decode_restore(*entry.payload);
    if (!record) return fail(record);
    const auto clock_us = clock_of_restore(*entry.payload);
    if (!clock_us) return fail(clock_us);
    return LoggedEntry{.index = entry.index,
                       .time_ms = *clock_us / 1'000,
                       .text = record->end ? "a restore replaced the whole database" : ""};
  }
  if (entry.kind != EntryKind::batch) return LoggedEntry{};
  const auto batch = decode_batch(*entry.payload);
  if (!batch) return fail(batch);
  if (batch->part == 0) changes.clear();
  LoggedEntry done{.index = entry.index, .time_ms = batch->clock_us / 1'000};
  if (batch->has_rows) {
    changes += batch->changes;
    if (batch->is_last)
      done.text = describe_summary(summary_of_rows(std::exchange(changes, {})), table);
  } else if (batch->is_last && !batch->changes.empty()) {
    const Result<pages::BatchSummary> summary = pages::summary_in(batch->changes);
    if (!summary) return fail(summary);
    if (!database.is_volume) done.text = describe_summary(*summary, table);
    if (database.is_volume || is_commit_of_mount(*batch)) {
      done.text = std::string("a commit of ") + (database.is_volume ? "the volume" : "a mount") +
                  "; `quorate db log " + database.name + "` shows what it changed";
    }
  }
  return done;
}

// Returns the creation or deletion of a database, if the entry is one.
Result<LoggedEntry> change_of_catalog(const Entry& entry, const BackedUpDatabase& database) {
  const Result<CatalogChange> change = decode_catalog_change(*entry.payload);
  if (!change) return fail(change);
  LoggedEntry done{.index = entry.index, .time_ms = change->clock_ms};
  if (database.last_index == entry.index - 1)
    done.text = "the database was deleted";
  else if (!change->name.empty() && change->kind != CatalogChange::Kind::drop)
    done.text = "the database was created";
  return done;
}

}  // namespace

Result<std::size_t> print_history(BackupStore& store, const BackupCatalog& catalog,
                                  std::int64_t since_ms, std::int64_t until_ms,
                                  const std::string& database, const std::string& table,
                                  std::ostream& out) {
  std::vector<BackupLog> logs;
  std::ranges::copy_if(catalog.logs, std::back_inserter(logs),
                       [since_ms](const BackupLog& log) { return log.time_ms >= since_ms; });
  if (logs.empty()) return 0;
  BackupReader reader(store, catalog);
  Result<BackedUpDatabases> databases = list_backed_up_databases(reader, logs.front().first - 1);
  if (!databases) return fail(databases);
  (*databases)[kMainDatabase].name = kMainName;
  // Of a transaction in several entries, in the format that only `main` can have.
  std::string changes;
  std::size_t lines = 0;
  const Result<void> read = reader.read(logs, 0, [&](const Entry& entry) -> Result<bool> {
    const auto own = databases->find(entry.database);
    if (own == databases->end() || (!database.empty() && own->second.name != database)) return true;
    const Result<LoggedEntry> done = entry.kind == EntryKind::catalog
                                         ? change_of_catalog(entry, own->second)
                                         : done_by(entry, own->second, changes, table);
    if (!done) return fail(done);
    if (done->time_ms > until_ms) return false;
    if (done->time_ms < since_ms || done->text.empty()) return true;
    const bool is_named = database.empty() && databases->size() > 1 && !own->second.name.empty();
    out << time_text(done->time_ms) << "  index " << done->index << "  "
        << (is_named ? own->second.name + "  " : "") << on_one_line(done->text) << "\n";
    ++lines;
    return true;
  });
  if (!read) return fail(read);
  return lines;
}

}  // namespace quorate
