// The conditions in SQL under which a row refers to another one through a foreign key.
//
// Everything here throws SQLite::Exception.
#pragma once

#include <SQLiteCpp/Database.h>

#include <map>
#include <string>

namespace quorate {

struct ParentColumns {
  // In lower case.
  std::map<std::string, std::string> by_name;
  // From 0.
  std::map<int, std::string> by_place_in_key;
};

ParentColumns parent_columns(SQLite::Database& database, const std::string& table);

// Conditions for one foreign key, about a row `c` of the child and a row `p` of the parent.
struct ReferenceTerms {
  std::string refers = "1";
  std::string matches = "1";
};

// Returns the foreign keys from `child` to `table`, by their ids, for a parent with these columns.
std::map<int, ReferenceTerms> references_to(SQLite::Database& database, const std::string& child,
                                            const std::string& table, ParentColumns columns);

bool is_main_table(SQLite::Database& database, const std::string& name);

}  // namespace quorate
