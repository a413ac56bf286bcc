#include "engines/sqlite/write/row_watch.hpp"

#include <sqlite3.h>

#include <utility>

#include "core/util/quoting.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"

namespace quorate {
namespace {

// Further definitions are left out of a summary.
constexpr std::size_t kMaxDefinitionBytes = 64UL * 1024;

void append_definition(std::string& all, std::string_view sql) {
  if (sql.empty() || all.size() >= kMaxDefinitionBytes) return;
  if (!all.empty()) all += "; ";
  all += sql.substr(0, kMaxDefinitionBytes);
}

}  // namespace

RowWatch::RowWatch(SQLite::Database& database, RowRecorder& recorder)
    : database_(database), recorder_(recorder) {
  const auto on_change = [](void* self, sqlite3* handle, int operation, const char* schema,
                            const char* table, sqlite3_int64 row_id_before,
                            sqlite3_int64 row_id_after) {
    if (std::string_view(schema) != "main") return;
    RowWatch& watch = *static_cast<RowWatch*>(self);
    watch.note(operation, table, sqlite3_preupdate_depth(handle));
    watch.recorder_.note_row(operation, table, row_id_before, row_id_after);
  };
  sqlite3_preupdate_hook(database.getHandle(), on_change, this);
}

RowWatch::~RowWatch() {
  sqlite3_preupdate_hook(database_.getHandle(), nullptr, nullptr);
}

void RowWatch::note(int operation, std::string_view name, int depth) {
  auto found =
      !written_.empty() && written_.back()->first == name ? written_.back() : tables_.find(name);
  if (found == tables_.end()) found = tables_.emplace(name, Table()).first;
  Table& table = found->second;
  if (!std::exchange(table.is_written, true)) written_.push_back(found);
  ++(operation == SQLITE_INSERT   ? table.rows.inserted
     : operation == SQLITE_UPDATE ? table.rows.changed
                                  : table.rows.deleted);
  const bool follows_deletion = table.deleted_in == statement_;
  if (follows_deletion && depth > table.depth) {
    table.is_disturbed = true;
  } else if (operation == SQLITE_DELETE) {
    table.is_disturbed = follows_deletion && table.is_disturbed && depth == table.depth;
    table.deleted_in = statement_;
    table.depth = depth;
  } else if (follows_deletion) {
    if (table.is_disturbed && depth == table.depth) table.is_suspect = has_suspects_ = true;
    table.deleted_in = 0;
  }
}

void RowWatch::begin_transaction() {
  for (const auto& table : written_) table->second = {};
  written_.clear();
  definitions_.clear();
  has_suspects_ = false;
}

Result<void> RowWatch::end_statement() {
  if (!std::exchange(has_suspects_, false)) return {};
  // REINDEX makes virtual tables write what they hold back, which adds to the list.
  for (const auto& table : std::vector(written_)) {
    if (!std::exchange(table->second.is_suspect, false)) continue;
    if (database_.tryExec("REINDEX main." + quoted_name(table->first)) != SQLITE_OK)
      return std::unexpected(last_error(database_.getHandle()));
  }
  return {};
}

void RowWatch::note_definition(std::string_view sql) {
  append_definition(definitions_, sql.substr(0, sql.find_last_not_of(" \t\r\n;") + 1));
}

void RowWatch::keep_transaction() {
  append_definition(summary_.definitions, definitions_);
  for (const auto& table : written_) {
    BatchSummary::Rows& rows = summary_.tables[table->first];
    rows.inserted += table->second.rows.inserted;
    rows.changed += table->second.rows.changed;
    rows.deleted += table->second.rows.deleted;
  }
}

BatchSummary RowWatch::take_summary() {
  begin_transaction();
  tables_.clear();
  return std::exchange(summary_, {});
}

}  // namespace quorate
