// A dump cannot create its full-text and R-Tree tables, which would be empty. It creates and fills
// their shadow tables as ordinary ones, and inserts the definition into sqlite_schema. That is the
// only write to sqlite_schema that clients may send.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/util/error.hpp"
#include "engines/sqlite/connection/connection.hpp"

namespace quorate {

struct DumpedVirtualTable {
  std::string name;
  std::string definition;
};

// Returns nullopt unless the statement is such an INSERT, as the sqlite3 shell writes it.
std::optional<DumpedVirtualTable> dumped_virtual_table_of(std::string_view sql);

// Adds the definition, if a client could have sent it, and checks the shadow tables. Errors:
// sql_error, forbidden_sql; the transaction must then be rolled back. Throws SQLite::Exception.
Result<void> add_virtual_table(Connection& connection, const DumpedVirtualTable& table);

}  // namespace quorate
