#include "engines/sqlite/schema/indexes.hpp"

#include <SQLiteCpp/Column.h>
#include <SQLiteCpp/Statement.h>
#include <sqlite3.h>

#include <algorithm>
#include <set>

#include "base/util/quoting.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/schema/table_list.hpp"

namespace quorate {
namespace {

bool is_computed(SQLite::Database& database, const std::string& table, const ListedIndex& index) {
  constexpr int kExpression = -2;
  if (index.is_partial) return true;
  std::set<int> computed{kExpression};
  for (SQLite::Statement columns = pragma(database, "table_xinfo", table); columns.executeStep();) {
    if (columns.getColumn("hidden").getInt() == kVirtualColumn)
      computed.insert(columns.getColumn("cid").getInt());
  }
  for (SQLite::Statement keys = pragma(database, "index_info", index.name); keys.executeStep();) {
    if (computed.contains(keys.getColumn("cid").getInt())) return true;
  }
  return false;
}

}  // namespace

std::vector<ListedIndex> indexes_of(SQLite::Database& database, const std::string& table) {
  std::vector<ListedIndex> indexes;
  SQLite::Statement list = pragma(database, "index_list", table);
  while (list.executeStep()) {
    indexes.push_back({.name = list.getColumn(1).getString(),
                       .is_unique = list.getColumn(2).getInt() != 0,
                       .is_key = list.getColumn(3).getString() == "pk",
                       .is_partial = list.getColumn(4).getInt() != 0});
  }
  return indexes;
}

bool has_key_index(SQLite::Database& database, const std::string& table) {
  return std::ranges::any_of(indexes_of(database, table), &ListedIndex::is_key);
}

bool can_reindex(SQLite::Database& database, const std::string& name) {
  try {
    const RawStatement only_compiled(database.getHandle(), "REINDEX main." + quoted_name(name));
    return true;
  } catch (const SQLite::Exception& failure) {
    if (failure.getErrorCode() != SQLITE_ERROR) throw;
    return false;
  }
}

std::vector<std::string> tables_with_computed_indexes(SQLite::Database& database) {
  std::vector<std::string> tables;
  for (const ListedTable& table : list_tables(database.getHandle())) {
    const auto is_it = [&](const ListedIndex& index) {
      return is_computed(database, table.name, index);
    };
    if (table.type == "table" && std::ranges::any_of(indexes_of(database, table.name), is_it))
      tables.push_back(table.name);
  }
  return tables;
}

void rebuild_computed_indexes(SQLite::Database& database) {
  for (const ListedTable& table : list_tables(database.getHandle())) {
    if (table.type != "table") continue;
    for (const ListedIndex& index : indexes_of(database, table.name)) {
      if (!is_computed(database, table.name, index)) continue;
      const int code = database.tryExec("REINDEX main." + quoted_name(index.name));
      if (is_database_failure(error_code_of(code))) database.check(code);
    }
  }
}

}  // namespace quorate
