#include "engines/sqlite/schema/reference_terms.hpp"

#include <SQLiteCpp/Statement.h>
#include <sqlite3.h>

#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/base/pragmas.hpp"

namespace quorate {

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

std::map<int, ReferenceTerms> references_to(SQLite::Database& database, const std::string& child,
                                            const std::string& table, ParentColumns columns) {
  std::map<int, ReferenceTerms> references;
  for (SQLite::Statement keys = pragma(database, "foreign_key_list", child); keys.executeStep();) {
    if (!equal_ignoring_case(keys.getColumn("table").getText(), table)) continue;
    const std::string from = "c." + quoted_name(keys.getColumn("from").getString());
    const std::string to = keys.getColumn("to").isNull()
                               ? columns.by_place_in_key[keys.getColumn("seq").getInt()]
                               : columns.by_name[to_lower(keys.getColumn("to").getString())];
    ReferenceTerms& reference = references[keys.getColumn("id").getInt()];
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

}  // namespace quorate
