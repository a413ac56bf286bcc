// Reads the objects of the main database through SQLite's PRAGMAs, for Quorate's own use. Uses
// PRAGMA statements, not the table-valued functions of the same names, because clients choose their
// own names, and a table or view called pragma_table_list hides the function.
#pragma once

#include <SQLiteCpp/Database.h>
#include <SQLiteCpp/Statement.h>

#include <optional>
#include <string>
#include <vector>

namespace quorate {

// Values of "hidden" in PRAGMA table_xinfo.
inline constexpr int kOrdinaryColumn = 0;
inline constexpr int kVirtualColumn = 2;
inline constexpr int kStoredColumn = 3;

// Returns the name as a quoted SQL identifier.
std::string quoted(const std::string& name);

// Returns the statement PRAGMA main.`name`(`object`). Throws SQLite::Exception.
SQLite::Statement pragma(SQLite::Database& database, const std::string& name,
                         const std::string& object);

struct ListedTable {
  std::string name;
  // "table", "view", "virtual", or "shadow" for a table that stores the data of a virtual table.
  std::string type;
  bool without_rowid = false;
  bool is_strict = false;
};

// Returns everything that can be selected from, including the tables of SQLite and Quorate. Throws
// SQLite::Exception.
std::vector<ListedTable> list_tables(SQLite::Database& database);

// Returns the table that SQL would find by this name, or nullopt. Throws SQLite::Exception.
std::optional<ListedTable> find_table(SQLite::Database& database, const std::string& name);

}  // namespace quorate
