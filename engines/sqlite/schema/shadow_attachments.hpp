// FTS5 writes to its shadow tables when a savepoint begins. If such a write needs a savepoint of
// its own, as with a trigger, an index or a foreign key, FTS5 calls itself until the stack is full.
// Everything here throws SQLite::Exception.
#pragma once

#include <SQLiteCpp/Database.h>

#include <string>

#include "base/util/error.hpp"

namespace quorate {

// Error: forbidden_sql, which names what is on this shadow table of `owner`.
Result<void> check_nothing_attached(SQLite::Database& database, const std::string& shadow,
                                    const std::string& owner);

// The same for what a write to this table could reach in that way. Quick unless it is of FTS5.
Result<void> check_full_text_writable(SQLite::Database& database, const std::string& table);

}  // namespace quorate
