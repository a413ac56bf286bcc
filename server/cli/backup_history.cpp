#include "server/cli/backup_history.hpp"

#include <algorithm>
#include <cctype>
#include <iterator>

#include "clients/cli/terminal/text_table.hpp"
#include "core/data/changes.hpp"
#include "core/util/ascii.hpp"
#include "core/wire/batch_codec.hpp"
#include "engines/sqlite/pages/page_changes.hpp"
#include "server/backup/format/database_list.hpp"

namespace quorate {
namespace {

using Rows = BatchSummary::Rows;

std::string without_end(std::string_view sql) {
  return std::string(sql.substr(0, sql.find_last_not_of(" \t\r\n;") + 1));
}

void count(Rows& rows, ChangeKind kind) {
  if (kind == ChangeKind::insert) ++rows.inserted;
  if (kind == ChangeKind::update || kind == ChangeKind::replace) ++rows.changed;
  if (kind == ChangeKind::remove) ++rows.deleted;
}

std::string text_of(const std::string& table, const Rows& rows) {
  std::string text;
  const auto add = [&](std::uint64_t number, const char* what) {
    if (number != 0)
      text += (text.empty() ? table + ": " : ", ") + std::to_string(number) + " " + what;
  };
  add(rows.inserted, "inserted");
  add(rows.changed, "changed");
  add(rows.deleted, "deleted");
  return text;
}

// For the entries of release 0.2, which have the rows themselves.
BatchSummary summary_of_rows(const std::string& changes) {
  BatchSummary summary;
  std::string table;
  for (ChangesReader reader(changes); reader.next();) {
    const Change& change = reader.change();
    if (change.kind == ChangeKind::table) table = change.text;
    if (change.kind == ChangeKind::definition)
      summary.definitions += (summary.definitions.empty() ? "" : "; ") + without_end(change.text);
    count(summary.tables[table], change.kind);
  }
  return summary;
}

// Whether the name occurs in the SQL, other than as part of a longer one.
bool mentions_table(const std::string& sql, const std::string& name) {
  const std::string text = " " + to_lower(sql) + " ";
  const std::string word = to_lower(name);
  const auto is_apart = [](unsigned char c) {
    return c < 0x80 && c != '_' && std::isalnum(c) == 0;
  };
  for (auto at = text.find(word, 1); at != std::string::npos; at = text.find(word, at + 1)) {
    if (is_apart(text[at - 1]) && is_apart(text[at + word.size()])) return true;
  }
  return false;
}

// Returns what the batch did, or an empty string if that was nothing to this table.
std::string describe(const BatchSummary& summary, const std::string& only) {
  std::string text =
      only.empty() || mentions_table(summary.definitions, only) ? summary.definitions : "";
  for (const auto& [name, rows] : summary.tables) {
    const std::string line = only.empty() || only == name ? text_of(name, rows) : "";
    if (!line.empty()) text += (text.empty() ? "" : "; ") + line;
  }
  return text;
}

void take_summary(const BatchSummary& summary, const std::string& table, LoggedEntry& entry) {
  entry.text = describe(summary, table);
  entry.has_definitions = !summary.definitions.empty();
  for (const auto& [name, rows] : summary.tables) {
    if (rows.inserted + rows.changed + rows.deleted != 0) entry.tables.push_back(name);
    entry.deleted[name] = rows.deleted;
  }
}

// `changes` has those of the transaction's entries before this one. The text is empty if the entry
// completes nothing that is to be shown.
Result<LoggedEntry> done_by(const Entry& entry, std::string& changes, const std::string& table) {
  if (entry.kind == EntryKind::restore) {
    const auto record = decode_restore(*entry.payload);
    if (!record) return fail(record);
    const auto clock_us = clock_of_restore(*entry.payload);
    if (!clock_us) return fail(clock_us);
    return LoggedEntry{.index = entry.index,
                       .first = entry.index,
                       .time_ms = *clock_us / 1'000,
                       .text = record->end ? "a restore replaced the whole database" : ""};
  }
  if (entry.kind != EntryKind::batch) return LoggedEntry{};
  const auto batch = decode_batch(*entry.payload);
  if (!batch) return fail(batch);
  if (batch->part == 0) changes.clear();
  LoggedEntry done{
      .index = entry.index, .first = entry.index - batch->part, .time_ms = batch->clock_us / 1'000};
  if (batch->has_rows) {
    changes += batch->changes;
    if (batch->is_last) take_summary(summary_of_rows(std::exchange(changes, {})), table, done);
  } else if (batch->is_last && !batch->changes.empty()) {
    const Result<BatchSummary> summary = summary_in(batch->changes);
    if (!summary) return fail(summary);
    take_summary(*summary, table, done);
  }
  return done;
}

// Returns the creation or deletion of a database, if the entry is one.
Result<LoggedEntry> change_of_catalog(const Entry& entry, const BackedUpDatabase& database) {
  const Result<CatalogChange> change = decode_catalog_change(*entry.payload);
  if (!change) return fail(change);
  LoggedEntry done{.index = entry.index, .first = entry.index, .time_ms = change->clock_ms};
  if (database.last_index == entry.index - 1)
    done.text = "the database was deleted";
  else if (!change->name.empty() && change->kind != CatalogChange::Kind::drop)
    done.text = "the database was created";
  return done;
}

// Passes on the entries of the files that are wanted, until `take` returns false. With `database`,
// only the entries of those that have had this name.
template <typename IsWanted, typename Take>
Result<void> read_entries(BackupStore& store, const BackupCatalog& catalog,
                          const std::string& database, const std::string& table,
                          const IsWanted& is_wanted, const Take& take) {
  std::vector<BackupLog> logs;
  std::ranges::copy_if(catalog.logs, std::back_inserter(logs), is_wanted);
  if (logs.empty()) return {};
  BackupReader reader(store, catalog);
  Result<BackedUpDatabases> databases =
      database == kMainName ? BackedUpDatabases()
                            : list_backed_up_databases(reader, logs.front().first - 1);
  if (!databases) return fail(databases);
  (*databases)[kMainDatabase].name = kMainName;
  // Of a transaction in several entries, in the format that only `main` can have.
  std::string changes;
  return reader.read(logs, 0, [&](const Entry& entry) -> Result<bool> {
    const auto own = databases->find(entry.database);
    if (own == databases->end() || (!database.empty() && own->second.name != database)) return true;
    Result<LoggedEntry> done = entry.kind == EntryKind::catalog
                                   ? change_of_catalog(entry, own->second)
                                   : done_by(entry, changes, table);
    if (!done) return fail(done);
    done->database = own->second.name;
    return take(*done);
  });
}

}  // namespace

Result<std::vector<LoggedEntry>> find_entries(BackupStore& store, const BackupCatalog& catalog,
                                              const BackupMoment& moment,
                                              const std::string& database) {
  const std::int64_t since_ms = moment.time_ms.value_or(0) / 1'000 * 1'000;
  const auto is_wanted = [&](const BackupLog& log) {
    return moment.index ? log.first <= *moment.index && *moment.index <= log.last
                        : log.time_ms >= since_ms;
  };
  std::vector<LoggedEntry> entries;
  const Result<void> read =
      read_entries(store, catalog, database, "", is_wanted, [&](const LoggedEntry& done) {
        if (moment.time_ms && done.time_ms >= since_ms + 1'000) return false;
        const bool is_it = moment.index ? done.index == *moment.index : done.time_ms >= since_ms;
        if (is_it && !done.text.empty()) entries.push_back(done);
        return true;
      });
  if (!read) return fail(read);
  return entries;
}

Result<std::size_t> print_history(BackupStore& store, const BackupCatalog& catalog,
                                  std::int64_t since_ms, std::int64_t until_ms,
                                  const std::string& database, const std::string& table,
                                  std::ostream& out) {
  std::size_t lines = 0;
  const bool shows_names = database.empty() && catalog.has_databases();
  const auto is_wanted = [since_ms](const BackupLog& log) { return log.time_ms >= since_ms; };
  const Result<void> read =
      read_entries(store, catalog, database, table, is_wanted, [&](const LoggedEntry& done) {
        if (done.time_ms > until_ms) return false;
        if (done.time_ms < since_ms || done.text.empty()) return true;
        out << time_text(done.time_ms) << "  index " << done.index << "  "
            << (shows_names ? done.database + "  " : "") << on_one_line(done.text) << "\n";
        ++lines;
        return true;
      });
  if (!read) return fail(read);
  return lines;
}

}  // namespace quorate
