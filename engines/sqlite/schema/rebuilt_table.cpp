#include "engines/sqlite/schema/rebuilt_table.hpp"

#include <SQLiteCpp/Statement.h>

#include <algorithm>
#include <vector>

#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/schema/reference_terms.hpp"
#include "engines/sqlite/schema/table_list.hpp"

namespace quorate {
namespace {

// How many of the newest tables may be a copy, whatever their names.
constexpr int kMostCopies = 8;

bool is_successor(SQLite::Database& database, const std::string& successor,
                  const std::string& table) {
  if (!is_main_table(database, successor) || !is_main_table(database, table)) return false;
  const auto rows_of = [&database](const std::string& name) {
    return database.execAndGet("SELECT count(*) FROM main." + quoted_name(name)).getInt64();
  };
  if (rows_of(successor) != rows_of(table)) return false;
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

std::vector<std::string> tables_created_after(SQLite::Database& database,
                                              const std::string& table) {
  SQLite::Statement newer(database, R"(
SELECT name FROM main.sqlite_master
WHERE type = 'table' AND rootpage <> 0 AND substr(name, 1, 7) <> 'sqlite_'
  AND substr(name, 1, 9) <> '_cluster_'
  AND rowid > (SELECT rowid FROM main.sqlite_master WHERE type = 'table' AND rootpage <> 0
               AND name = ?1 COLLATE NOCASE)
ORDER BY rowid DESC LIMIT ?2)");
  newer.bind(1, table);
  newer.bind(2, kMostCopies);
  std::vector<std::string> names;
  while (newer.executeStep()) names.push_back(newer.getColumn(0).getString());
  return names;
}

bool has_key_to(SQLite::Database& database, const std::string& child, const std::string& table) {
  return !references_to(database, child, table, {}).empty();
}

// Returns the condition under which the row `c` of the copy has the values of the row `t`, or "" if
// the definitions rule out that it is a copy. Any two tables may share a single column, such as id.
std::string same_values(SQLite::Database& database, const std::string& copy,
                        const std::string& table) {
  const ParentColumns ours = parent_columns(database, table);
  const ParentColumns theirs = parent_columns(database, copy);
  if (theirs.by_place_in_key.empty() && !ours.by_place_in_key.empty()) return {};
  if (has_key_to(database, copy, table) && !has_key_to(database, table, table)) return {};
  std::string condition;
  std::size_t shared = 0;
  for (const auto& [lower, name] : theirs.by_name) {
    if (!ours.by_name.contains(lower)) continue;
    if (shared++ != 0) condition += " AND ";
    condition += "c." + quoted_name(name) + " IS t." + quoted_name(name);
  }
  return shared >= 2 || shared == theirs.by_name.size() ? condition : std::string();
}

bool has_rows_of(SQLite::Database& database, const std::string& copy, const std::string& table,
                 const std::string& condition) {
  const std::string rows = "SELECT 1 FROM main." + quoted_name(table) + " t";
  return SQLite::Statement(database, rows).executeStep() &&
         !SQLite::Statement(database, rows + " WHERE NOT EXISTS (SELECT 1 FROM main." +
                                          quoted_name(copy) + " c WHERE " + condition + ")")
              .executeStep();
}

}  // namespace

bool has_successor(SQLite::Database& database, const std::string& table) {
  if (is_successor(database, "__new_" + table, table) ||
      is_successor(database, "new_" + table, table))
    return true;
  return std::ranges::any_of(tables_created_after(database, table), [&](const std::string& copy) {
    const std::string condition = same_values(database, copy, table);
    return !condition.empty() && is_successor(database, copy, table) &&
           has_rows_of(database, copy, table, condition);
  });
}

}  // namespace quorate
