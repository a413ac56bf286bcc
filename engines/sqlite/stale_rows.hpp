// Finds rows of another program's database that would change if they were written again, although
// no statement sets anything: a STORED column that does not hold what its expression gives, or a
// row that is older than a column whose default has another type. Nodes do not write such a row in
// the same way, so their copies would differ.
#pragma once

#include <SQLiteCpp/Database.h>

#include "core/error.hpp"

namespace quorate {

// Writes every row that may be stale again, which also settles differences that only an index could
// see. Must run in a transaction that is rolled back if this fails, on a connection that runs no
// triggers and checks neither foreign keys nor CHECK constraints. Error: sql_error, if a value has
// changed. Throws SQLite::Exception.
Result<void> settle_rows(SQLite::Database& database);

}  // namespace quorate
