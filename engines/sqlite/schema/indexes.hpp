// Lists and rebuilds the indexes of the main database.
#pragma once

#include <SQLiteCpp/Database.h>

#include <array>
#include <string>
#include <vector>

namespace quorate {

// What SQL may call the row id, unless a column has that name.
inline constexpr std::array kRowIdNames{"rowid", "_rowid_", "oid"};

struct ListedIndex {
  std::string name;
  bool is_unique;
  // Belongs to the PRIMARY KEY.
  bool is_key;
  bool is_partial;
};

// Throws SQLite::Exception.
std::vector<ListedIndex> indexes_of(SQLite::Database& database, const std::string& table);

// An INTEGER PRIMARY KEY is the row id itself, and the only kind of key without an index. Throws
// SQLite::Exception.
bool has_key_index(SQLite::Database& database, const std::string& table);

// Returns false if this index, or one of this table, needs a function or collation that is missing
// here. Throws SQLite::Exception.
bool can_reindex(SQLite::Database& database, const std::string& name);

// Returns the tables that have an index whose entries SQLite computes. Throws SQLite::Exception.
std::vector<std::string> tables_with_computed_indexes(SQLite::Database& database);

// Rebuilds the indexes whose entries SQLite computes, because another version may have computed
// other ones. Leaves those that cannot be rebuilt. Throws SQLite::Exception if the database fails.
void rebuild_computed_indexes(SQLite::Database& database);

}  // namespace quorate
