// What a column's definition means for the rows and indexes that are stored.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace quorate {

struct ColumnStorage {
  // Among the table's columns, from 0.
  std::size_t place = 0;
  // To what SQLite converts new values: the affinity, or the type in a STRICT table.
  std::string conversion;
  std::string collation;
  std::optional<std::string> default_sql;
  bool is_not_null = false;
  bool is_generated = false;
  bool is_in_primary_key = false;
  bool counts_up = false;
  // The key by which a table WITHOUT ROWID is stored contains it.
  bool orders_table = false;
  // Of the whole table: how many columns it has, and each index that its constraints make, as the
  // kind of constraint and the columns with their directions.
  std::size_t columns = 0;
  std::vector<std::string> keys;
};

// Takes a table of the main database with its stored definition. Throws SQLite::Exception, also if
// there is no such column.
ColumnStorage storage_of_column(SQLite::Database& database, const std::string& table,
                                const std::string& table_sql, const std::string& column);

}  // namespace quorate
