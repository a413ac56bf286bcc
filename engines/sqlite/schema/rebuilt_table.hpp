// Recognises the rebuild of a table t by a schema tool: it fills a copy, drops t, and renames the
// copy. Payload (__new_t) and Prisma (new_t) send each of these steps, and the PRAGMA foreign_keys
// = OFF before them, as a transaction of its own, so only the tables tell what DROP TABLE means.
#pragma once

#include <SQLiteCpp/Database.h>

#include <string>

namespace quorate {

// Whether other tables have foreign keys to `table`, and its copy has every row that they refer to.
// Unless `table` is gone already, both must have the same number of rows. Throws SQLite::Exception.
bool has_successor(SQLite::Database& database, const std::string& table);

}  // namespace quorate
