// Finds rows of another program's database that cannot be written again as they are. For example, a
// STORED column does not hold what its expression gives, a TEXT column holds a number, or a NOT
// NULL column holds NULL. Nodes do not write such a row in the same way, so their copies would
// differ.
#pragma once

#include <SQLiteCpp/Database.h>

#include "core/error.hpp"

namespace quorate {

// Writes every row again, which also settles differences that only an index could
// see. Must run in a transaction that is rolled back if this fails, on a connection that runs no
// triggers and checks neither foreign keys nor CHECK constraints. Error: sql_error, for a stale
// row. Throws SQLite::Exception.
Result<void> settle_rows(SQLite::Database& database);

}  // namespace quorate
