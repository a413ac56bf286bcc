#include "engines/sqlite/schema/rebuilt_table.hpp"

#include <SQLiteCpp/Statement.h>
#include <sqlite3.h>

#include <map>

#include "core/util/ascii.hpp"
#include "core/util/quoting.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/schema/table_list.hpp"

namespace quorate {
namespace {

struct ParentColumns {
  // In lower case.
  std::map<std::string, std::string> by_name;
  // From 0.
  std::map<int, std::string> by_place_in_key;
};

ParentColumns parent_columns(SQLite::Database& database, const std::string& table) {
  ParentColumns columns;
  for (SQLite::Statement all = pragma(database, "table_xinfo", table); all.executeStep();) {
    const std::string name = all.getColumn("name").getString();
    columns.by_name[to_lower(name)] = name;
    if (const int place = all.getColumn("pk").getInt(); place > 0)
      columns.by_place_in_key[place - 1] = name;
  }
  return columns;
}

// Conditions for one foreign key, about a row `c` of the child and a row `p` of the parent.
struct Reference {
  std::string refers = "1";
  std::string matches = "1";
};

std::map<int, Reference> references_to(SQLite::Database& database, const std::string& child,
                                       const std::string& table, ParentColumns columns) {
  std::map<int, Reference> references;
  for (SQLite::Statement keys = pragma(database, "foreign_key_list", child); keys.executeStep();) {
    if (!equal_ignoring_case(keys.getColumn("table").getText(), table)) continue;
    const std::string from = "c." + quoted_name(keys.getColumn("from").getString());
    const std::string to = keys.getColumn("to").isNull()
                               ? columns.by_place_in_key[keys.getColumn("seq").getInt()]
                               : columns.by_name[to_lower(keys.getColumn("to").getString())];
    Reference& reference = references[keys.getColumn("id").getInt()];
    reference.refers += " AND " + from + " IS NOT NULL";
    // The plus leaves the affinity to the parent, as a foreign key does.
    reference.matches += to.empty() ? " AND 0" : " AND p." + quoted_name(to) + " = +" + from;
  }
  return references;
}

bool is_main_table(SQLite::Database& database, const std::string& name) {
  return sqlite3_table_column_metadata(database.getHandle(), "main", name.c_str(), nullptr, nullptr,
                                       nullptr, nullptr, nullptr, nullptr) == SQLITE_OK;
}

bool is_successor(SQLite::Database& database, const std::string& successor,
                  const std::string& table) {
  if (!is_main_table(database, successor)) return false;
  const auto rows_of = [&database](const std::string& name) {
    return database.execAndGet("SELECT count(*) FROM main." + quoted_name(name)).getInt64();
  };
  if (is_main_table(database, table) && rows_of(successor) != rows_of(table)) return false;
  const ParentColumns columns = parent_columns(database, successor);
  bool is_referred_to = false;
  for (const ListedTable& child : list_tables(database.getHandle())) {
    if (child.type != "table" || equal_ignoring_case(child.name, table)) continue;
    for (const auto& [id, reference] : references_to(database, child.name, table, columns)) {
      SQLite::Statement orphans(database,
                                "SELECT 1 FROM main." + quoted_name(child.name) + " c WHERE " +
                                    reference.refers + " AND NOT EXISTS (SELECT 1 FROM main." +
                                    quoted_name(successor) + " p WHERE " + reference.matches + ")");
      if (orphans.executeStep()) return false;
      is_referred_to = true;
    }
  }
  return is_referred_to;
}

}  // namespace

bool has_successor(SQLite::Database& database, const std::string& table) {
  return is_successor(database, "__new_" + table, table) ||
         is_successor(database, "new_" + table, table);
}

}  // namespace quorate
