#include "engines/sqlite/schema/column_storage.hpp"

#include <SQLiteCpp/Statement.h>
#include <sqlite3.h>

#include <algorithm>

#include "base/util/ascii.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/base/statement_text.hpp"
#include "engines/sqlite/values/affinity.hpp"

namespace quorate {
namespace {

// INTEGER stores values as NUMERIC does.
std::string conversion_of(const std::string& type, bool is_strict) {
  const Affinity affinity = affinity_of(type, is_strict);
  if (is_strict) return affinity == Affinity::integer ? "INTEGER" : type;
  if (affinity == Affinity::text) return "TEXT";
  if (affinity == Affinity::blob) return "BLOB";
  return affinity == Affinity::real ? "REAL" : "NUMERIC";
}

// The name of such an index holds its number, by which SQLite finds its pages.
std::vector<std::string> constraint_keys(SQLite::Database& database, const std::string& table) {
  std::vector<std::string> keys;
  for (SQLite::Statement indexes = pragma(database, "index_list", table); indexes.executeStep();) {
    const std::string origin = indexes.getColumn("origin").getString();
    if (origin == "c") continue;
    const std::string name = indexes.getColumn("name").getString();
    std::string& key = keys.emplace_back(to_lower(name) + ' ' + origin);
    for (SQLite::Statement parts = pragma(database, "index_xinfo", name); parts.executeStep();)
      key += ' ' + parts.getColumn("cid").getString() + '/' + parts.getColumn("desc").getString();
  }
  std::ranges::sort(keys);
  return keys;
}

}  // namespace

ColumnStorage storage_of_column(SQLite::Database& database, const std::string& table,
                                const std::string& table_sql, const std::string& column) {
  const char* type = nullptr;
  const char* collation = nullptr;
  int is_key = 0;
  int counts_up = 0;
  database.check(sqlite3_table_column_metadata(database.getHandle(), "main", table.c_str(),
                                               column.c_str(), &type, &collation, nullptr, &is_key,
                                               &counts_up));
  const TableOptions options = options_of(table_sql);
  ColumnStorage storage;
  storage.conversion = conversion_of(to_upper(type == nullptr ? "" : type), options.is_strict);
  storage.collation = to_upper(collation);
  storage.is_in_primary_key = is_key != 0;
  storage.counts_up = counts_up != 0;
  storage.orders_table = options.without_rowid && is_key != 0;
  for (SQLite::Statement all = pragma(database, "table_xinfo", table); all.executeStep();
       ++storage.columns) {
    if (!equal_ignoring_case(all.getColumn("name").getText(), column)) continue;
    storage.place = storage.columns;
    storage.is_not_null = all.getColumn("notnull").getInt() != 0;
    storage.is_generated = all.getColumn("hidden").getInt() != kOrdinaryColumn;
    if (const SQLite::Column value = all.getColumn("dflt_value"); !value.isNull())
      storage.default_sql = value.getString();
  }
  storage.keys = constraint_keys(database, table);
  return storage;
}

}  // namespace quorate
