#include "engines/common/row_count.hpp"

#include <string>

#include "core/sql/sql_words.hpp"

namespace quorate {

bool is_stale_upsert(const Statement& statement, SqlDialect dialect, std::int64_t rows) {
  return rows == 0 && !statement.allow_no_rows && is_conditional_upsert(statement.sql, dialect);
}

Result<void> check_row_count(const Statement& statement, bool looks_for_rows, std::int64_t rows) {
  if (statement.expect_rows) {
    if (rows == *statement.expect_rows) return {};
    return fail(ErrorCode::row_count_mismatch,
                "The statement affected " + std::to_string(rows) + " rows, but " +
                    std::to_string(*statement.expect_rows) + " were expected.");
  }
  if (rows != 0 || !looks_for_rows || statement.allow_no_rows) return {};
  return fail(ErrorCode::version_conflict,
              "The statement matched no row: the row it looks for has changed or does not exist. "
              "If that is no error, set allow_no_rows.");
}

}  // namespace quorate
