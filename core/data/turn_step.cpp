#include "core/data/turn_step.hpp"

#include <algorithm>
#include <string_view>

namespace quorate {
namespace {

constexpr std::string_view kContinuationSql = "SELECT 'continued'";

}  // namespace

Digest progress_after(const Digest& progress, const Repetition& answered) {
  const Digest statement{.high = answered.seed,
                         .low = static_cast<std::uint64_t>(answered.clock_ms)};
  return chain(chain(progress, statement), answered.answer.value_or(Digest{}));
}

Statement continuation(const Digest& progress) {
  return {.sql = std::string(kContinuationSql), .repetition = Repetition{.answer = progress}};
}

bool is_continuation(const Transaction& step) {
  if (step.turn == 0 || step.statements.empty()) return false;
  const Statement& first = step.statements.front();
  return first.repetition && first.repetition->clock_ms == 0 && first.repetition->answer &&
         first.sql == kContinuationSql;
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
    answers.back().answer = answer_digest(result.statements[i]);
  }
  return answers;
}

std::vector<Repetition> answers_of(const Transaction& step, const Error& error) {
  std::vector<Repetition> answers;
  if (!error.statement || !is_answer(error.code)) return answers;
  const std::size_t failed = *error.statement;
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

}  // namespace quorate
