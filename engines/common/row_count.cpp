#include "engines/common/row_count.hpp"

#include <algorithm>
#include <string>

#include "base/util/quoting.hpp"

namespace quorate {
namespace {

bool has_word(std::string_view sql, std::string_view lower_case) {
  return !std::ranges::search(sql, lower_case, {}, lower_char).empty();
}

// Returns 0 unless it has DO UPDATE ... WHERE. If that names a version, each row of VALUES counts.
std::int64_t least_rows_of_upsert(std::string_view sql, SqlDialect dialect) {
  enum class Clause : std::uint8_t { other, values, update, condition };
  SqlLexer lexer(sql, dialect);
  Clause clause = Clause::other;
  int depth = 0;
  std::int64_t rows = 0;
  std::int64_t least = 0;
  for (SqlToken last; const SqlToken token = lexer.next(); last = token) {
    if (clause == Clause::condition && token.kind != SqlToken::Kind::text &&
        equal_ignoring_case(unquoted(token.text), "version"))
      least = std::max(least, rows);
    if (token.is("(") && depth++ == 0 && clause == Clause::values) ++rows;
    if (token.is(")")) --depth;
    if (depth != 0) continue;
    if (token.is("VALUES")) clause = Clause::values;
    if (token.is("CONFLICT") || token.is("RETURNING")) clause = Clause::other;
    if (last.is("DO") && token.is("UPDATE")) clause = Clause::update;
    if (clause == Clause::update && token.is("WHERE")) {
      clause = Clause::condition;
      least = std::max<std::int64_t>(least, 1);
    }
  }
  return least;
}

}  // namespace

Result<void> check_upsert(const Statement& statement, SqlDialect dialect, std::int64_t rows) {
  if (statement.allow_no_rows || statement.expect_rows) return {};
  // Most inserts are not worth splitting into tokens.
  if (rows != 0 && !(has_word(statement.sql, "conflict") && has_word(statement.sql, "version")))
    return {};
  if (rows >= least_rows_of_upsert(statement.sql, dialect)) return {};
  return fail(ErrorCode::version_conflict,
              "The upsert skipped a row that does not meet its WHERE: the row has changed. If that "
              "is no error, set allow_no_rows.");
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
