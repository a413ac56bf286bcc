#include "engines/common/repetition.hpp"

#include "core/data/write_lock_steps.hpp"

namespace quorate {

Result<StatementResult> check_repetition(const Statement& statement, Result<StatementResult> done) {
  const std::optional<Repetition>& repetition = statement.repetition;
  if (!repetition || !repetition->answer) return done;
  if (done && repetition->is_undone_with_next()) return StatementResult{};
  const bool may_differ = done || is_answer(done.error().code);
  if (answer_digest(done) == *repetition->answer) {
    if (!done) return StatementResult{};
    return StatementResult{.rows_affected = done->rows_affected,
                           .last_insert_id = done->last_insert_id};
  }
  if (!may_differ) return done;
  return fail(serialization_conflict());
}

}  // namespace quorate
