// Runs libSQL's ALTER TABLE t ALTER COLUMN c TO <definition>, by editing the stored definition as
// https://sqlite.org/lang_altertable.html describes.
//
// As in libSQL, a new CHECK or REFERENCES holds only for later writes. Unlike there, the rows must
// fit NOT NULL, and the indexes stay sound: values are converted to a new type at once, and rows
// that are older than the column keep the default that they had.
#pragma once

#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/schema/column_text.hpp"

namespace quorate {

// Must run within a write transaction, and after the change's stand-in has compiled. A failure
// changes nothing. Errors: sql_error, forbidden_sql, constraint_failed for values that do not fit
// the new definition, and those of the database.
Result<void> alter_column(Connection& connection, const ColumnChange& change);

}  // namespace quorate
