// Recognises the rebuild of a table by a schema tool: it fills a copy, drops the table, and renames
// the copy. Tools send each step as a request of its own. Their PRAGMA foreign_keys = OFF may have
// gone to another connection, and some send none, because that is SQLite's default. So only the
// tables tell what DROP TABLE means.
#pragma once

#include <SQLiteCpp/Database.h>

#include <string>

namespace quorate {

// Whether other tables have foreign keys to `table`, and its copy has every row that they refer to.
// Both must have the same number of rows. A copy of t is named __new_t or new_t, or is one of the
// newest tables and has t's values. Throws SQLite::Exception.
bool has_successor(SQLite::Database& database, const std::string& table);

}  // namespace quorate
