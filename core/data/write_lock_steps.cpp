#include "core/data/write_lock_steps.hpp"

#include <algorithm>
#include <utility>

#include "base/util/error_reason.hpp"

namespace quorate {

Digest progress_after(const Digest& progress, const Repetition& answered) {
  const Digest statement{.high = answered.seed,
                         .low = static_cast<std::uint64_t>(answered.clock_ms)};
  return chain(chain(progress, statement), answered.answer.value_or(Digest{}));
}

std::size_t first_new(const Transaction& step) {
  const auto found = std::ranges::find_if(step.statements, [](const Statement& statement) {
    return !statement.repetition || !statement.repetition->answer;
  });
  return static_cast<std::size_t>(found - step.statements.begin());
}

bool is_answer(ErrorCode code) {
  switch (code) {
    case ErrorCode::sql_error:
    case ErrorCode::constraint_failed:
    case ErrorCode::version_conflict:
    case ErrorCode::row_count_mismatch: return true;
    default: return false;
  }
}

std::vector<Repetition> answers_of(const Transaction& step, const TransactionResult& result) {
  std::vector<Repetition> answers;
  for (std::size_t i = first_new(step); i < step.statements.size(); ++i) {
    answers.push_back(step.statements[i].repetition.value_or(Repetition{}));
    answers.back().answer = answer_digest(result.statements[first_number(step) + i]);
  }
  return answers;
}

std::vector<Repetition> answers_of(const Transaction& step, const Error& error) {
  std::vector<Repetition> answers;
  if (!error.statement || *error.statement < first_number(step) || !is_answer(error.code))
    return answers;
  const std::size_t failed = *error.statement - first_number(step);
  for (std::size_t i = first_new(step); i <= failed && i < step.statements.size(); ++i) {
    answers.push_back(step.statements[i].repetition.value_or(Repetition{}));
    answers.back().answer = i == failed ? answer_digest(std::unexpected(error)) : kUndoneWithNext;
    answers.back().has_failed = true;
  }
  return answers;
}

Error serialization_conflict() {
  // libSQL clients tell this from other SQLITE_BUSY errors by the last sentence.
  return {.code = ErrorCode::version_conflict,
          .message =
              "Serialization conflict: data that this transaction read has changed. Begin it "
              "again."};
}

Error lock_lost(std::string leader) {
  Error error = transaction_not_open();
  error.reason = ErrorReason::lock_lost;
  error.node = std::move(leader);
  return error;
}

Error transaction_not_open() {
  Error error = serialization_conflict();
  error.reason = ErrorReason::transaction_not_open;
  // It is about the earlier statements: see first_number().
  error.statement = 0;
  return error;
}

bool must_reopen(const Error& error) {
  return error.reason == ErrorReason::lock_lost ||
         error.reason == ErrorReason::transaction_not_open;
}

}  // namespace quorate
