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

std::unexpected<Error> would_change(const TableShape& shape) {
  return fail(ErrorCode::sql_error,
              "Rows of the table " + shape.name +
                  " change when they are written again, because a STORED column is out of date "
                  "or a value does not have its column's type. Open the file with sqlite3, type "
                  "\".dbconfig enable_trigger off\", and run: UPDATE " +
                  quoted(shape.name) + " SET " + same_value(shape) + "; REINDEX");
}

std::unexpected<Error> unwritable(const TableShape& shape, const std::string& why) {
  return fail(ErrorCode::sql_error, "A row of the table " + shape.name +
                                        " cannot be written again: " + why +
                                        ". Mend or delete it first.");
}

struct StoredColumn {
  // As an SQL expression that needs no collation of another program.
  std::string value;
  bool is_required = false;
  // "INT", "NUM", "REAL", "TEXT" or empty.
  std::string affinity = {};
};

std::vector<StoredColumn> stored_columns(SQLite::Database& database, const std::string& table) {
  std::vector<StoredColumn> columns;
  std::string list;
  for (SQLite::Statement info = pragma(database, "table_xinfo", table); info.executeStep();) {
    if (info.getColumn("hidden").getInt() == kVirtualColumn) continue;
    columns.push_back(
        {.value = quorate::quoted(info.getColumn("name").getString()) + " COLLATE BINARY",
         .is_required = info.getColumn("notnull").getInt() != 0});
    list += (list.empty() ? "" : ", ") + columns.back().value;
  }
  // The columns of such a table have their affinities as their types.
  database.exec("CREATE TEMP TABLE typed AS SELECT " + list + " FROM main." + quoted(table) +
                " LIMIT 0");
  for (SQLite::Statement info(database, "PRAGMA temp.table_info(typed)"); info.executeStep();)
    columns.at(info.getColumn("cid").getUInt()).affinity = info.getColumn("type").getString();
  database.exec("DROP TABLE temp.typed");
  return columns;
}

// Returns a condition for the values that the column would convert.
std::string is_converted(const StoredColumn& column) {
  const std::string type = "typeof(" + column.value + ")";
  if (column.affinity == "TEXT") return type + " IN ('integer', 'real')";
  const auto equals = [&column](const char* cast) {
    return column.value + " = CAST(" + column.value + " AS " + cast + ")";
  };
  // The comparison converts the text if it looks like a number.
  const std::string is_number = type + " = 'text' AND " + equals("NUMERIC");
  if (column.affinity == "REAL") return is_number;
  return is_number + " OR " + type + " = 'real' AND " + equals("INTEGER") + " AND " + column.value +
         " > -9223372036854775808";
}

// Finds what write_again() may miss: it skips some rows, and an UPDATE checks NOT NULL only for the
// columns that it sets.
Result<void> check_values(SQLite::Database& database, const TableShape& shape,
                          const std::string& from) {
  std::string cases;
  for (const StoredColumn& column : stored_columns(database, shape.name)) {
    // SQLite does not evaluate IS NULL for such a column.
    if (column.is_required) cases += " WHEN typeof(" + column.value + ") = 'null' THEN 'null'";
    if (!column.affinity.empty()) cases += " WHEN " + is_converted(column) + " THEN 'type'";
  }
  if (cases.empty()) return {};
  SQLite::Statement found(database, "SELECT CASE" + cases + " END" + from);
  while (found.executeStep()) {
    if (found.isColumnNull(0)) continue;
    if (found.getColumn(0).getString() == "type") return would_change(shape);
    return unwritable(shape, "a NOT NULL column holds NULL");
  }
  return {};
}

// A REAL column may hold two large integers that are read as the same number.
Result<void> check_keys(SQLite::Database& database, const TableShape& shape,
                        const std::string& from) {
  std::string key;
  bool has_real = false;
  for (const std::size_t column : shape.key) {
    key += (key.empty() ? "+" : ", +") + quoted(shape.columns[column].name) + " COLLATE BINARY";
    has_real |= shape.columns[column].is_real;
  }
  if (!has_real) return {};
  SQLite::Statement twins(database,
                          "SELECT 1" + from + " GROUP BY " + key + " HAVING count(*) > 1");
  return twins.executeStep() ? unwritable(shape, "another one has the same key") : Result<void>();
}

Digest digest_rows(SQLite::Database& database, const ListedTable& table) {
  ValueDigest digest;
  feed_table(database, table, digest);
  return digest.finish();
}

// For a table that needs another program's function. Once the index or column that needs it is
// dropped, rows can be written, and a STORED column that is out of date would do harm.
Result<void> skip_table(SQLite::Database& database, const TableShape& shape,
                        const std::string& why) {
  int stored = 0;
  for (SQLite::Statement info = pragma(database, "table_xinfo", shape.name); info.executeStep();)
    stored += info.getColumn("hidden").getInt() == kStoredColumn ? 1 : 0;
  if (stored == 0 || (stored == 1 && !shape.has_foreign_index)) return {};
  return fail(ErrorCode::sql_error, "The STORED columns of the table " + shape.name +
                                        " cannot be checked: " + why +
                                        ". Drop the index or column that needs this first.");
}

// Skips rows that clients cannot write as they are, either: the table needs another program's
// function, or a VIRTUAL column fails for the row. Quorate's own backups may have those.
Result<void> write_again(SQLite::Database& database, const TableShape& shape,
                         const std::string& from) {
  const std::string table = "main." + quoted(shape.name);
  const auto key_values = static_cast<int>(shape.key_values());
  std::string key = shape.row_id;
  for (const std::size_t column : shape.key)
    key += (key.empty() ? "" : ", ") + quoted(shape.columns[column].name);
  const std::string sql =
      "UPDATE OR ABORT " + table + " SET " + same_value(shape) + " WHERE " + shape.where_key();
  RawStatement keys(database.getHandle(), "SELECT " + key + from);
  std::optional<RawStatement> update;
  while (keys.step()) {
    try {
      if (!update) update.emplace(database.getHandle(), sql);
      for (int i = 0; i < key_values; ++i)
        sqlite3_bind_value(update->handle(), i + 1, sqlite3_column_value(keys.handle(), i));
      update->step();
      update->reset();
      if (database.getChanges() != 1) return unwritable(shape, "its key does not find it");
    } catch (const SQLite::Exception& failure) {
      const int code = failure.getExtendedErrorCode();
      if (code == SQLITE_CORRUPT_INDEX || is_database_failure(to_error(failure).code)) throw;
      if (!update) return skip_table(database, shape, failure.what());
      if (code == SQLITE_CONSTRAINT_DATATYPE) continue;
      const bool has_only_stored = shape.has_generated_columns && !shape.has_virtual_columns;
      if ((code & 0xff) == SQLITE_CONSTRAINT || has_only_stored)
        return unwritable(shape, failure.what());
    }
  }
  return {};
}

Result<void> check_sequences(SQLite::Database& database) {
  SQLite::Statement altered(database,
                            "SELECT 1 FROM main.sqlite_master WHERE name = 'sqlite_sequence' "
                            "COLLATE NOCASE AND sql != 'CREATE TABLE sqlite_sequence(name,seq)'");
  if (!altered.executeStep()) return {};
  return fail(ErrorCode::corrupt, "The definition of sqlite_sequence has been altered.");
}

}  // namespace

Result<void> settle_rows(SQLite::Database& database) {
  TableShapes shapes(database);
  for (const ListedTable& table : list_tables(database.getHandle())) {
    const TableShape* const shape = shapes.find(table.name);
    const char* const name = table.name.c_str();
    if (shape == nullptr || is_sqlite_object(name) || is_cluster_object(name)) continue;
    const std::string from = from_table(database, table);
    if (auto fit = check_values(database, *shape, from); !fit) return fit;
    if (auto fit = check_keys(database, *shape, from); !fit) return fit;
    const Digest before = digest_rows(database, table);
    if (auto written = write_again(database, *shape, from); !written) return written;
    if (digest_rows(database, table) != before) return would_change(*shape);
  }
  return check_sequences(database);
}

}  // namespace quorate
