#include "engines/sqlite/stale_rows.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <optional>
#include <string>

#include "engines/sqlite/pragmas.hpp"
#include "engines/sqlite/raw_statement.hpp"
#include "engines/sqlite/schema.hpp"
#include "engines/sqlite/sqlite_error.hpp"
#include "engines/sqlite/table_shape.hpp"

namespace quorate {
namespace {

bool may_be_stale(const TableShape& shape) {
  return shape.has_stored_columns ||
         std::ranges::any_of(shape.columns, &ColumnShape::has_unfit_default);
}

// Returns an assignment that changes nothing.
std::string same_value(const TableShape& shape) {
  const std::string column =
      shape.columns.empty() ? shape.row_id : quoted(shape.columns.back().name);
  return column + " = " + column;
}

Digest digest_rows(SQLite::Database& database, const ListedTable& table) {
  ValueDigest digest;
  feed_table(database, table, digest);
  return digest.finish();
}

// Returns false if a row no longer fits a constraint. Skips rows that clients cannot write either:
// the table needs another program's function, or a VIRTUAL column fails for the row.
bool write_again(SQLite::Database& database, const TableShape& shape) {
  const std::string table = "main." + quoted(shape.name);
  std::string key = shape.row_id;
  for (const std::size_t column : shape.key)
    key += (key.empty() ? "" : ", ") + quoted(shape.columns[column].name);
  const std::string sql =
      "UPDATE OR ABORT " + table + " SET " + same_value(shape) + " WHERE " + shape.where_key();
  RawStatement keys(database.getHandle(), "SELECT " + key + " FROM " + table + " NOT INDEXED");
  std::optional<RawStatement> update;
  while (keys.step()) {
    try {
      if (!update) update.emplace(database.getHandle(), sql);
      for (int i = 0; std::cmp_less(i, shape.key_values()); ++i)
        sqlite3_bind_value(update->handle(), i + 1, sqlite3_column_value(keys.handle(), i));
      update->step();
      update->reset();
    } catch (const SQLite::Exception& failure) {
      if (is_database_failure(to_error(failure).code)) throw;
      if (!update) break;
      const int code = failure.getExtendedErrorCode();
      if ((code & 0xff) == SQLITE_CONSTRAINT && code != SQLITE_CONSTRAINT_DATATYPE) return false;
    }
  }
  return true;
}

}  // namespace

Result<void> settle_rows(SQLite::Database& database) {
  TableShapes shapes(database);
  for (const ListedTable& table : list_tables(database.getHandle())) {
    const TableShape* const shape = shapes.find(table.name);
    if (shape == nullptr || !may_be_stale(*shape)) continue;
    const Digest before = digest_rows(database, table);
    if (write_again(database, *shape) && digest_rows(database, table) == before) continue;
    return fail(ErrorCode::sql_error,
                "Rows of the table " + table.name +
                    " change when they are written again, because a STORED column is out of date "
                    "or a default has another type than its column. Run this on the file first: "
                    "UPDATE " +
                    quoted(table.name) + " SET " + same_value(*shape) + "; REINDEX");
  }
  return {};
}

}  // namespace quorate
