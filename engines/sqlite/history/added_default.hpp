// Rows that are older than ADD COLUMN lack that column, and SQLite reads its default instead.
// INSERT INTO a SELECT * FROM b may copy such rows as they are, and the pre-update hook then
// reports NULL for what they lack.
#pragma once

#include <string>

#include "base/data/value.hpp"
#include "engines/sqlite/values/affinity.hpp"

struct sqlite3_value;

namespace quorate {

// Whether this result of sqlite3_preupdate_new() stands for a column that the row lacks.
bool is_absent_from_row(const sqlite3_value* value);

// Returns what SQLite reads for such a column. `sql` is its default as PRAGMA table_xinfo has it.
// Uses a connection of its own, so a hook may call it. Throws SQLite::Exception.
Value read_added_default(const std::string& sql, Affinity affinity);

}  // namespace quorate
