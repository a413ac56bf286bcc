#include "engines/sqlite/stale_rows.hpp"

#include <sqlite3.h>

#include <optional>
#include <string>
#include <vector>

#include "engines/sqlite/authorizer.hpp"
#include "engines/sqlite/pragmas.hpp"
#include "engines/sqlite/raw_statement.hpp"
#include "engines/sqlite/schema.hpp"
#include "engines/sqlite/sqlite_error.hpp"
#include "engines/sqlite/table_shape.hpp"

namespace quorate {
namespace {

// Returns an assignment that changes nothing. SQLite then writes the whole row, and the indexes
// that have this column.
std::string same_value(const TableShape& shape) {
  const std::string column =
      shape.columns.empty() ? shape.row_id : quoted(shape.columns.back().name);
  return column + " = " + column;
}

// An UPDATE checks only the columns that it sets.
Result<void> check_required(SQLite::Database& database, const TableShape& shape) {
  std::string columns;
  std::vector<const ColumnShape*> required;
  for (const ColumnShape& column : shape.columns) {
    if (!column.is_required) continue;
    columns += (columns.empty() ? "" : ", ") + quoted(column.name);
    required.push_back(&column);
  }
  if (required.empty()) return {};
  SQLite::Statement rows(database,
                         "SELECT " + columns + " FROM main." + quoted(shape.name) + " NOT INDEXED");
  while (rows.executeStep()) {
    for (int i = 0; i < rows.getColumnCount(); ++i) {
      if (!rows.isColumnNull(i)) continue;
      return fail(ErrorCode::sql_error,
                  "The column " + shape.name + "." + required[i]->name +
                      " is NOT NULL, but holds NULL. Give those rows a value first.");
    }
  }
  return {};
}

Digest digest_rows(SQLite::Database& database, const ListedTable& table) {
  ValueDigest digest;
  feed_table(database, table, digest);
  return digest.finish();
}

// Returns false if a row cannot be found, or no longer fits a constraint. Skips rows that clients
// cannot write either: the table needs another program's function, or a VIRTUAL column fails for
// the row.
bool write_again(SQLite::Database& database, const TableShape& shape) {
  const std::string table = "main." + quoted(shape.name);
  const auto key_values = static_cast<int>(shape.key_values());
  std::string key = shape.row_id;
  std::string sql =
      "UPDATE OR ABORT " + table + " SET " + same_value(shape) + " WHERE " + shape.where_key();
  for (const std::size_t column : shape.key) {
    key += (key.empty() ? "" : ", ") + quoted(shape.columns[column].name);
    // A key without its column's type would find another row, or none.
    sql += " AND +" + quoted(shape.columns[column].name) + " = ?";
  }
  RawStatement keys(database.getHandle(), "SELECT " + key + " FROM " + table + " NOT INDEXED");
  std::optional<RawStatement> update;
  while (keys.step()) {
    try {
      if (!update) update.emplace(database.getHandle(), sql);
      for (int i = 0; i < sqlite3_bind_parameter_count(update->handle()); ++i)
        sqlite3_bind_value(update->handle(), i + 1,
                           sqlite3_column_value(keys.handle(), i % key_values));
      update->step();
      update->reset();
      if (database.getChanges() != 1) return false;
    } catch (const SQLite::Exception& failure) {
      const int code = failure.getExtendedErrorCode();
      if (code == SQLITE_CORRUPT_INDEX || is_database_failure(to_error(failure).code)) throw;
      if (!update) break;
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
    const char* const name = table.name.c_str();
    if (shape == nullptr || table.type != "table" || is_sqlite_object(name) ||
        is_cluster_object(name))
      continue;
    if (auto filled = check_required(database, *shape); !filled) return filled;
    const Digest before = digest_rows(database, table);
    if (write_again(database, *shape) && digest_rows(database, table) == before) continue;
    return fail(ErrorCode::sql_error,
                "Rows of the table " + table.name +
                    " change when they are written again, because a STORED column is out of date "
                    "or a value does not have its column's type. Open the file with sqlite3, type "
                    "\".dbconfig enable_trigger off\", and run: UPDATE " +
                    quoted(table.name) + " SET " + same_value(*shape) + "; REINDEX");
  }
  return {};
}

}  // namespace quorate
