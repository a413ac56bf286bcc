// Finds out from a statement's program which tables it opens.
#pragma once

#include <string>

#include "engines/common/statement_reach.hpp"

struct sqlite3;

namespace quorate {

// Adds to `told` what SQLite does not tell the authorizer: it leaves out tables that are copied as
// a whole, and columns that a join merges (USING and NATURAL). Throws SQLite::Exception.
StatementReach whole_reach(sqlite3* database, const std::string& sql, StatementReach told);

}  // namespace quorate
