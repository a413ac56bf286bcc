// Lists the tables and views of the main database, for Quorate's own use. PRAGMA table_list would
// tell the same, but it first compiles every view, which a client can make take any time.
// Everything here throws SQLite::Exception.
#pragma once

#include <optional>
#include <string>
#include <vector>

struct sqlite3;

namespace quorate {

struct ListedTable {
  std::string name;
  // "table", "view", "virtual", or "shadow" for a table that stores the data of a virtual table.
  std::string type;
  // For a shadow table, the name of that virtual table.
  std::string owner = {};
  bool without_rowid = false;
  bool is_strict = false;
};

// Includes the tables of SQLite and Quorate, except for sqlite_schema.
std::vector<ListedTable> list_tables(sqlite3* database);

// Returns the table that SQL would find by this name, or nullopt.
std::optional<ListedTable> find_table(sqlite3* database, const std::string& name);

// Returns the virtual table that would keep its data under this name, or nullopt.
std::optional<std::string> possible_owner_of(const std::string& name);

// Whether a virtual table keeps its data in it.
bool is_shadow_table(sqlite3* database, const std::string& name);

}  // namespace quorate
