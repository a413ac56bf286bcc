// Reads the objects of the main database through SQLite's PRAGMAs, for Quorate's own use. Uses
// PRAGMA statements, not the table-valued functions of the same names, because clients choose their
// own names, and a table or view called pragma_index_list hides the function.
#pragma once

#include <SQLiteCpp/Database.h>
#include <SQLiteCpp/Statement.h>

#include <string>

namespace quorate {

// Values of "hidden" in PRAGMA table_xinfo.
inline constexpr int kOrdinaryColumn = 0;
inline constexpr int kVirtualColumn = 2;
inline constexpr int kStoredColumn = 3;

// Returns the statement PRAGMA main.`name`(`object`). Throws SQLite::Exception.
SQLite::Statement pragma(SQLite::Database& database, const std::string& name,
                         const std::string& object);

}  // namespace quorate
