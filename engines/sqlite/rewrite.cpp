#include "engines/sqlite/rewrite.hpp"

#include <sqlite3.h>

#include <set>
#include <utility>

#include "core/changes.hpp"

namespace quorate {
namespace {

std::unexpected<Error> unfit(const std::string& why) {
  return fail(ErrorCode::replica_mismatch,
              "SQLite has accepted rows that do not fit their table once they are stored, in this "
              "transaction or in one that ran with it. " +
                  why);
}

}  // namespace

Result<void> Rewrite::take_changes(Writer& runner, std::size_t max_bytes) {
  // The changes do not tell how many of their rows go away.
  std::set<std::string> cleared;
  for (bool is_last = false; !is_last;) {
    Result<ChangesPart> part = runner.changes(max_bytes);
    if (!part) return fail(part);
    auto table = missing_rows_.end();
    for (ChangesReader reader(part->bytes); reader.next();) {
      const Change& change = reader.change();
      if (change.kind == ChangeKind::table) table = missing_rows_.emplace(change.text, 0).first;
      if (change.kind == ChangeKind::insert) ++table->second;
      if (change.kind == ChangeKind::remove) --table->second;
      if (change.kind == ChangeKind::clear) cleared.insert(table->first);
    }
    is_last = part->is_last;
    parts_.push(std::move(part->bytes));
  }
  for (const std::string& table : cleared) missing_rows_.erase(table);
  return {};
}

void Rewrite::on_change(void* self, sqlite3*, int operation, const char*, const char* table,
                        long long, long long) {
  auto& missing_rows = static_cast<Rewrite*>(self)->missing_rows_;
  const auto found = missing_rows.find(std::string_view(table));
  if (found == missing_rows.end() || operation == SQLITE_UPDATE) return;
  found->second += operation == SQLITE_DELETE ? 1 : -1;
}

Result<ChangesPart> Rewrite::apply_next(Writer& applier) {
  if (parts_.empty()) return ChangesPart{.is_last = true};
  ChangesPart part{.bytes = parts_.pop(), .is_last = parts_.empty()};
  sqlite3* const database = applier.connection().handle();
  sqlite3_preupdate_hook(database, &Rewrite::on_change, this);
  const auto applied = applier.apply(part.bytes);
  sqlite3_preupdate_hook(database, nullptr, nullptr);
  if (!applied) {
    const Error& error = applied.error();
    return is_database_failure(error.code) ? fail(applied) : unfit(error.message);
  }
  for (const auto& [table, rows] : missing_rows_) {
    if (part.is_last && rows > 0)
      return unfit("Two rows of " + table + " would have the same value in a unique index.");
  }
  return part;
}

}  // namespace quorate
