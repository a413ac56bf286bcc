#include "engines/sqlite/stale_rows.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <optional>
#include <ranges>
#include <string>
#include <vector>

#include "engines/sqlite/authorizer.hpp"
#include "engines/sqlite/pragmas.hpp"
#include "engines/sqlite/raw_statement.hpp"
#include "engines/sqlite/schema.hpp"
#include "engines/sqlite/sqlite_error.hpp"
#include "engines/sqlite/statement_text.hpp"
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

struct Column {
  std::string name;
  // As an SQL expression that needs no collation of another program.
  std::string value;
  // As in pragmas.hpp.
  int kind = kOrdinaryColumn;
  bool is_required = false;
  // "INT", "NUM", "REAL", "TEXT" or empty.
  std::string affinity = {};
};

std::vector<Column> columns_of(SQLite::Database& database, const std::string& table) {
  std::vector<Column> columns;
  std::string list;
  for (SQLite::Statement info = pragma(database, "table_xinfo", table); info.executeStep();) {
    const std::string name = info.getColumn("name").getString();
    columns.push_back({.name = name,
                       .value = quoted(name) + " COLLATE BINARY",
                       .kind = info.getColumn("hidden").getInt(),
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

// Returns "c1, c2, ...".
std::string list_of(const std::vector<Column>& columns, int kind) {
  std::string list;
  for (const Column& column : columns) {
    if (column.kind == kind) list += (list.empty() ? "" : ", ") + quoted(column.name);
  }
  return list;
}

// Returns a condition for the values that the column would convert.
std::string is_converted(const Column& column) {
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
                          const std::vector<Column>& columns, const std::string& from) {
  std::string cases;
  for (const Column& column : columns) {
    if (column.kind == kVirtualColumn) continue;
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

// Creates temp.bare, which computes the same STORED columns as the table. It has no constraint or
// index, and no VIRTUAL column that was added later, so nothing else can refuse a row.
void create_bare_table(SQLite::Database& database, const std::string& table,
                       const std::vector<Column>& columns) {
  SQLite::Statement found(database,
                          "SELECT sql FROM main.sqlite_master WHERE rootpage > 0 AND "
                          "type = 'table' COLLATE NOCASE AND name = ?");
  found.bind(1, table);
  found.executeStep();
  const std::string definition = found.getColumn(0).getString();
  const std::vector<std::string_view> expressions = generated_expressions(definition);
  std::string list;
  std::size_t generated = 0;
  for (const Column& column : columns) {
    const char* collation = "BINARY";
    sqlite3_table_column_metadata(database.getHandle(), "main", table.c_str(), column.name.c_str(),
                                  nullptr, &collation, nullptr, nullptr, nullptr);
    list += (list.empty() ? "" : ", ") + quoted(column.name) + " " + column.affinity + " COLLATE " +
            quoted(collation);
    if (column.kind != kOrdinaryColumn) list += " AS " + std::string(expressions.at(generated++));
    if (column.kind == kStoredColumn) list += " STORED";
  }
  database.exec("CREATE TEMP TABLE bare (" + list + ")");
  // SQLite keeps a column that a STORED one needs. That and all before it are as old as the table.
  for (const Column& column : std::views::reverse(columns)) {
    if (column.kind != kVirtualColumn) continue;
    if (database.tryExec("ALTER TABLE temp.bare DROP COLUMN " + quoted(column.name)) != SQLITE_OK)
      break;
  }
}

Digest digest_query(SQLite::Database& database, const std::string& sql) {
  ValueDigest digest;
  feed_rows(database, sql, digest);
  return digest.finish();
}

// For a table with rows that cannot be written now. They can be once the obstacle is gone, and a
// STORED column that is out of date would then do harm.
Result<void> check_stored_columns(SQLite::Database& database, const TableShape& shape,
                                  const std::vector<Column>& columns, const std::string& from) {
  const std::string stored = list_of(columns, kStoredColumn);
  if (stored.empty()) return {};
  const std::string ordinary = list_of(columns, kOrdinaryColumn);
  try {
    create_bare_table(database, shape.name, columns);
    database.exec("INSERT INTO temp.bare (" + ordinary + ") SELECT " + ordinary + from);
  } catch (const SQLite::Exception& failure) {
    if (is_database_failure(to_error(failure).code)) throw;
    return fail(ErrorCode::sql_error, "The STORED columns of the table " + shape.name +
                                          " cannot be computed: " + failure.what() +
                                          ". Mend the rows, or drop the column that fails.");
  }
  const bool is_current = digest_query(database, "SELECT " + stored + from) ==
                          digest_query(database, "SELECT " + stored + " FROM temp.bare");
  database.exec("DROP TABLE temp.bare");
  return is_current ? Result<void>() : would_change(shape);
}

// Writing a row rounds a large integer in a REAL column. So does reading it, but an index holds the
// integer itself.
Result<void> check_large_integers(SQLite::Database& database, const TableShape& shape,
                                  const std::vector<Column>& columns, const std::string& from) {
  const std::string table = quoted(shape.name);
  for (const Column& column : columns) {
    if (column.kind == kVirtualColumn || column.affinity != "REAL") continue;
    const std::string large = "SELECT +" + column.value + " AS large, count(*) AS times" + from +
                              " WHERE abs(" + column.value + ") BETWEEN 9e15 AND 1e19 AND typeof(" +
                              column.value + ") = 'real' GROUP BY 1";
    if (!SQLite::Statement(database, large).executeStep()) continue;
    database.exec("CREATE INDEX main._cluster_large ON " + table + " (" + column.value + ")");
    const std::string rounded =
        "SELECT 1 FROM (" + large + ") AS seen WHERE times != (SELECT count(*) FROM main." + table +
        " AS held INDEXED BY _cluster_large WHERE held." + column.value + " = seen.large)";
    if (SQLite::Statement(database, rounded).executeStep()) return would_change(shape);
    database.exec("DROP INDEX main._cluster_large");
  }
  return {};
}

// Skips rows that clients cannot write as they are, either: the table needs another program's
// function, or a VIRTUAL column or a STRICT type fails for the row. Quorate's own backups may have
// those.
Result<void> write_again(SQLite::Database& database, const TableShape& shape,
                         const std::vector<Column>& columns, const std::string& from) {
  const std::string table = "main." + quoted(shape.name);
  const auto key_values = static_cast<int>(shape.key_values());
  std::string key = shape.row_id;
  for (const std::size_t column : shape.key)
    key += (key.empty() ? "" : ", ") + quoted(shape.columns[column].name);
  const std::string sql =
      "UPDATE OR ABORT " + table + " SET " + same_value(shape) + " WHERE " + shape.where_key();
  RawStatement keys(database.getHandle(), "SELECT " + key + from);
  std::optional<RawStatement> update;
  bool has_skipped = false;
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
      if ((code & 0xff) == SQLITE_CONSTRAINT && code != SQLITE_CONSTRAINT_DATATYPE)
        return unwritable(shape, failure.what());
      has_skipped = true;
      if (!update) break;
    }
  }
  keys.reset();
  if (!has_skipped) return {};
  if (auto exact = check_large_integers(database, shape, columns, from); !exact) return exact;
  // If the only STORED column needs the missing function, no row is written until it is dropped.
  if (!update && !shape.has_foreign_index &&
      std::ranges::count(columns, kStoredColumn, &Column::kind) == 1)
    return {};
  return check_stored_columns(database, shape, columns, from);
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
    const std::vector<Column> columns = columns_of(database, table.name);
    if (auto fit = check_values(database, *shape, columns, from); !fit) return fit;
    if (auto fit = check_keys(database, *shape, from); !fit) return fit;
    const Digest before = digest_rows(database, table);
    if (auto written = write_again(database, *shape, columns, from); !written) return written;
    if (digest_rows(database, table) != before) return would_change(*shape);
  }
  return check_sequences(database);
}

}  // namespace quorate
