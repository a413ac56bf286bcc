#include "server/cli/backup_history.hpp"

#include <cctype>

#include "core/data/changes.hpp"
#include "core/storage/file_log_store.hpp"
#include "core/util/ascii.hpp"
#include "core/wire/batch_codec.hpp"
#include "engines/sqlite/pages/page_changes.hpp"
#include "server/shell/text_table.hpp"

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

struct Done {
  std::int64_t time_ms = 0;
  std::string text = {};
};

// `changes` has those of the transaction's entries before this one. The text is empty if the entry
// completes nothing that is to be shown.
Result<Done> done_by(const Entry& entry, std::string& changes, const std::string& table) {
  if (entry.kind == EntryKind::restore) {
    const auto record = decode_restore(*entry.payload);
    if (!record) return fail(record);
    const auto clock_us = clock_of_restore(*entry.payload);
    if (!clock_us) return fail(clock_us);
    return Done{.time_ms = *clock_us / 1'000,
                .text = record->end ? "a file took the place of everything" : ""};
  }
  if (entry.kind != EntryKind::batch) return Done{};
  const auto batch = decode_batch(*entry.payload);
  if (!batch) return fail(batch);
  if (batch->part == 0) changes.clear();
  Done done{.time_ms = batch->clock_us / 1'000};
  if (batch->has_rows) {
    changes += batch->changes;
    if (batch->is_last) done.text = describe(summary_of_rows(std::exchange(changes, {})), table);
  } else if (batch->is_last && !batch->changes.empty()) {
    const Result<BatchSummary> summary = summary_in(batch->changes);
    if (!summary) return fail(summary);
    done.text = describe(*summary, table);
  }
  return done;
}

}  // namespace

Result<std::size_t> print_history(BackupStore& store, const BackupCatalog& catalog,
                                  std::int64_t since_ms, std::int64_t until_ms,
                                  const std::string& table, std::ostream& out) {
  // Of a transaction in several entries.
  std::string changes;
  Index seen = 0;
  std::size_t lines = 0;
  for (const BackupLog& log : catalog.logs) {
    if (log.time_ms < since_ms) continue;
    const Result<std::string> bytes = read_file(store, catalog, name_of(log));
    if (!bytes) return fail(bytes);
    const Result<LogFrame> frame = decode_log_frame(0, *bytes);
    if (!frame) return fail(frame);
    for (const Entry& entry : frame->entries) {
      // Two leaders may have written the same entries.
      if (entry.index <= seen) continue;
      seen = entry.index;
      Result<Done> done = done_by(entry, changes, table);
      if (!done) return fail(done);
      if (done->time_ms > until_ms) return lines;
      if (done->time_ms < since_ms || done->text.empty()) continue;
      out << time_text(done->time_ms) << "  index " << entry.index << "  "
          << on_one_line(done->text) << "\n";
      ++lines;
    }
  }
  return lines;
}

}  // namespace quorate
