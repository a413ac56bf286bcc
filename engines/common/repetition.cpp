#include "engines/common/repetition.hpp"

#include <utility>

namespace quorate {
namespace {

// Whether the statement itself has failed, and not what it needs to run.
bool is_answer(ErrorCode code) {
  switch (code) {
    case ErrorCode::sql_error:
    case ErrorCode::constraint_failed:
    case ErrorCode::version_conflict:
    case ErrorCode::row_count_mismatch: return true;
    default: return false;
  }
}

}  // namespace

Result<StatementResult> check_repetition(const Statement& statement, Result<StatementResult> done) {
  const std::optional<Repetition>& repetition = statement.repetition;
  if (!repetition || !repetition->answer) return done;
  const bool may_differ = done || is_answer(done.error().code);
  if (answer_digest(done) == *repetition->answer) {
    if (!done) return StatementResult{};
    return StatementResult{.rows_affected = done->rows_affected,
                           .last_insert_id = done->last_insert_id};
  }
  if (!may_differ) return done;
  // libSQL clients tell this from other SQLITE_BUSY errors by the last sentence.
  return fail(
      ErrorCode::version_conflict,
      "Serialization conflict: data that this transaction read has changed. Begin it again.");
}

}  // namespace quorate
