// Checks how many rows a client's statement has changed or returned.
#pragma once

#include <cstdint>

#include "base/sql/sql_lexer.hpp"
#include "base/util/error.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate {

// `looks_for_rows`: it is an UPDATE or a DELETE, which conflicts with another change if it finds
// none. Errors: version_conflict, row_count_mismatch.
Result<void> check_row_count(const Statement& statement, bool looks_for_rows, std::int64_t rows);

// Returns version_conflict if it is an upsert whose condition has kept it from changing any row, or
// whose condition on `version` has kept it from changing one of its VALUES.
Result<void> check_upsert(const Statement& statement, SqlDialect dialect, std::int64_t rows);

}  // namespace quorate
