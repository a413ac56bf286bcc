// The part of ChangeCapture that watches for SQL with which SQLite can damage a sound database. All
// of this was seen with SQLite 3.40, and most of it with 3.53 too.
//
// If only indexes are at risk, the rows that are read back are right. The leader then discards what
// SQLite has written, and applies the changes like a follower (rewrite.hpp). That only costs time,
// so the rules for it are generous. If the table itself is at risk, the transaction is refused.
#include <SQLiteCpp/Statement.h>
#include <sqlite3.h>

#include <algorithm>

#include "engines/sqlite/change_capture.hpp"
#include "engines/sqlite/pragmas.hpp"

namespace quorate {
namespace {

// SQLite draws rowids from 1 to 2^62, and one in a billion of those is below 2^32.
bool may_be_drawn(std::int64_t row_id) {
  return row_id >= std::int64_t{1} << 32 && row_id <= std::int64_t{1} << 62;
}

}  // namespace

Resolutions ChangeCapture::resolutions_in_schema(const std::string& table) {
  SQLite::Statement definitions(database_,
                                "SELECT sql FROM main.sqlite_schema WHERE type IN ('table', "
                                "'trigger') AND tbl_name = ? COLLATE NOCASE");
  definitions.bind(1, table);
  Resolutions found;
  while (definitions.executeStep()) found |= resolutions_of(definitions.getColumn(0).getText());
  return found;
}

// A table with both a generated and a REAL column yields whole numbers that a column of another
// type stores as 1, while indexes and generated columns are computed from 1.0. Such a number can
// take many paths to any table, so this does not ask what the statement reads.
bool ChangeCapture::may_miscompute(const std::vector<std::string>& tables) {
  // A restored table may have rows that are older than such a column.
  const auto has_unfit_default = [this](const std::string& table) {
    const TableShape* const shape = shapes_.find(table);
    return shape != nullptr && std::ranges::any_of(shape->columns, &ColumnShape::has_unfit_default);
  };
  if (std::ranges::any_of(tables, has_unfit_default)) return true;
  const auto computes = [this](const std::string& table) {
    const TableShape* const shape = shapes_.find(table);
    return shape != nullptr && (shape->has_generated_columns || shape->has_computed_index);
  };
  if (std::ranges::none_of(tables, computes)) return false;
  SQLite::Statement candidates(database_,
                               "SELECT name, sql FROM main.sqlite_schema WHERE type = 'table' AND "
                               "rootpage > 0 AND sql LIKE '%AS%(%'");
  while (candidates.executeStep()) {
    if (!may_generate_columns(candidates.getColumn(1).getText())) continue;
    const TableShape* const shape = shapes_.find(candidates.getColumn(0).getString());
    if (shape != nullptr && shape->has_real && shape->has_generated_columns) return true;
  }
  return false;
}

void ChangeCapture::look_for_last_row_id(Table& table) {
  if (table.shape == nullptr || table.shape->row_id.empty()) return;
  RawStatement row(database_.getHandle(), "SELECT 1 FROM main." + quoted(*table.name) + " WHERE " +
                                              table.shape->where_key());
  row.bind(1, kLastRowId);
  if (row.step()) {
    table.last_row_id = LastRowId::there;
    has_seen_last_row_id_ = true;
  } else if (table.last_row_id == LastRowId::there) {
    table.last_row_id = LastRowId::removed;
  }
}

// An upsert changes the order in which SQLite checks constraints. It may then begin to replace a
// row and not finish, or overwrite it without deleting it.
void ChangeCapture::watch_statement(const std::vector<std::string>& tables,
                                    const Resolutions& resolutions) {
  ++statement_;
  resolutions_ = resolutions;
  has_nested_ = false;
  must_be_applied_ |= resolutions.are_mixed();
  if (!has_seen_last_row_id_) return;
  for (const std::string& name : tables) {
    const auto table = tables_.find(name);
    if (table != tables_.end() && table->second.last_row_id != LastRowId::never)
      look_for_last_row_id(table->second);
  }
}

// SQLite computes a row before it deletes those that are in its way. If triggers or foreign keys
// change the table in between, the row and its index entries may no longer agree.
void ChangeCapture::watch_row(int operation, int depth, Table& table, std::int64_t new_id) {
  const bool has_returned = table.changed_in == statement_ && depth < table.depth;
  table.changed_in = statement_;
  table.depth = depth;
  has_nested_ |= depth > 0;
  if (operation == SQLITE_DELETE) {
    table.deleted_in = statement_;
    return;
  }
  must_be_applied_ |= has_returned && table.deleted_in == statement_;
  if (operation == SQLITE_INSERT) watch_row_id(table, new_id);
  // Virtual tables write one row at a time, which is safe.
  if (new_id == kLastRowId && expected_.contains(*table.name)) {
    table.last_row_id = LastRowId::there;
    has_seen_last_row_id_ = true;
  }
}

// Once a table has the last rowid, SQLite draws new ones at random. If a statement has replaced a
// row of a table with foreign keys, SQLite may then put the next row in the wrong place.
void ChangeCapture::watch_row_id(Table& table, std::int64_t new_id) {
  if (table.last_row_id == LastRowId::there && table.replaced_in == statement_ &&
      may_be_drawn(new_id)) {
    guard_.stop(ErrorCode::constraint_failed,
                "SQLite cannot safely replace several rows at once in a table that has the "
                "largest row id (9223372036854775807). Write each row with its own statement, or "
                "give that row another id.");
  }
  table.replaced_in = table.deleted_in;
}

}  // namespace quorate
