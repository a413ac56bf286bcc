#include "server/libsql/libsql_steps.hpp"

#include <algorithm>
#include <span>

#include "server/libsql/libsql_conditions.hpp"
#include "server/libsql/libsql_control.hpp"

namespace quorate {

using boost::asio::awaitable;

awaitable<Result<void>> LibsqlSteps::run_script(std::string_view script) {
  std::vector<std::string> statements;
  // Where the latest statements begin that have to be put into a transaction; nullopt if there are
  // none.
  std::optional<std::size_t> group;
  // First and last statement of each such transaction.
  std::vector<std::pair<std::size_t, std::size_t>> groups;
  const auto end_group = [&] {
    if (group && statements.size() - *group > 1) {
      statements.insert(statements.begin() + static_cast<std::ptrdiff_t>(*group), "BEGIN");
      statements.emplace_back("COMMIT");
      groups.emplace_back(*group, statements.size() - 1);
    }
    group.reset();
  };
  const bool was_in_transaction = state_.is_in_transaction;
  bool is_begun = was_in_transaction;
  for (SqlScan scan = session_.read_sql(script); scan.has_statement;
       scan = session_.read_sql(script)) {
    const bool is_plain = !is_control(scan) && scan.words.front() != "PRAGMA";
    if (!is_plain) end_group();
    is_begun = is_begin(scan) || (is_begun && !is_commit(scan) && !is_rollback(scan));
    if (is_plain && !is_begun && !group) group = statements.size();
    statements.emplace_back(script.substr(scan.begin, scan.end - scan.begin));
    script.remove_prefix(scan.end);
  }
  end_group();

  std::vector<LibsqlStep> steps(statements.size());
  for (std::size_t i = 0; i < steps.size(); ++i) {
    steps[i].statement.statement = {.sql = std::move(statements[i]), .allow_no_rows = true};
    if (i != 0) steps[i].condition = {.kind = LibsqlCondition::Kind::ok, .step = i - 1};
  }
  const StepAnswers answers = co_await run_steps(std::move(steps));
  const auto failed = std::ranges::find_if(
      answers, [](const auto& answer) { return answer && !answer->has_value(); });
  if (failed == answers.end()) co_return Result<void>();
  const auto place = static_cast<std::size_t>(failed - answers.begin());
  const bool is_own = std::ranges::any_of(
      groups, [place](const auto& each) { return each.first <= place && place <= each.second; });
  const bool is_cut_short = state_.broken == Broken::by_commit && !was_in_transaction;
  if (is_own || is_cut_short) session_.end();
  if (!is_cut_short) co_return fail(**failed);
  co_return fail(ErrorCode::sql_error,
                 "An earlier request has committed a transaction of this script, and may not have "
                 "run the statements after it. Look before you run them.");
}

awaitable<StepAnswers> LibsqlSteps::run_steps(std::vector<LibsqlStep> steps) {
  StepAnswers answers;
  const std::size_t first_step = session_.keyed().step();
  while (answers.size() < steps.size() && !session_.keyed().interruption()) {
    const std::size_t next = answers.size();
    session_.keyed().go_to_step(first_step + next);
    const std::optional<LibsqlCondition>& condition = steps[next].condition;
    if (condition && !holds(*condition, answers, stream_.is_autocommit())) {
      answers.emplace_back();
      continue;
    }
    const bool is_done =
        co_await run_whole(steps, answers) || co_await run_together(steps, answers);
    if (!is_done)
      answers.emplace_back(co_await stream_.run(std::move(steps[next].statement.statement)));
    for (const auto& answer : std::span(answers).subspan(next)) {
      if (answer && !*answer) session_.keyed().note(answer->error());
    }
  }
  answers.resize(steps.size());
  co_return answers;
}

// Each step of a transaction goes to the leader and back, so many statements at once are much
// faster. Runs those before the first that fails, and returns false if there are too few of them.
awaitable<bool> LibsqlSteps::run_together(const std::vector<LibsqlStep>& steps,
                                          StepAnswers& answers) {
  if (!state_.is_in_transaction || state_.broken != Broken::no || state_.has_failed_commit)
    co_return false;
  if (!state_.pragmas.unsent().empty() || state_.pragmas.is_on(StreamPragma::query_only))
    co_return false;
  std::vector<Statement> statements;
  for (std::size_t i = answers.size(); i < steps.size(); ++i) {
    const std::optional<LibsqlCondition>& condition = steps[i].condition;
    const bool follows = !condition || i == answers.size() ||
                         (condition->kind == LibsqlCondition::Kind::ok && condition->step == i - 1);
    const SqlScan scan = session_.read_sql(steps[i].statement.statement.sql);
    const bool is_read =
        session_.transaction().is_reading() && statements.empty() && is_query(scan);
    const bool is_plain =
        !is_control(scan) && scan.words.front() != "PRAGMA" && !state_.is_read_only && !is_read;
    if (!follows || !is_plain) break;
    statements.push_back(steps[i].statement.statement);
  }
  while (statements.size() >= 2) {
    Result<WriteReceipt> receipt = co_await session_.transaction().attempt(statements);
    if (receipt) {
      add_answers(steps, *receipt, true, answers);
      co_return true;
    }
    statements.resize(std::min(receipt.error().statement.value_or(0), statements.size() - 1));
  }
  co_return false;
}

void LibsqlSteps::add_answers(const std::vector<LibsqlStep>& steps, WriteReceipt& receipt,
                              bool writes, StepAnswers& answers) {
  session_.note_index(receipt.index);
  for (StatementResult& result : receipt.result.statements) {
    LibsqlAnswer answer = to_libsql_answer(std::move(result));
    if (writes)
      state_.note_write(answer, steps[answers.size()].statement.statement.sql,
                        session_.access().dialect);
    answers.emplace_back(std::move(answer));
  }
  (*answers.back())->memory = std::move(receipt.result.memory);
}

awaitable<bool> LibsqlSteps::run_whole(std::vector<LibsqlStep>& steps, StepAnswers& answers) {
  const std::size_t first = answers.size();
  const SqlScan begin_scan = session_.read_sql(steps[first].statement.statement.sql);
  if (state_.is_in_transaction || !is_begin(begin_scan)) co_return false;
  const bool may_write = !is_read_only_begin(begin_scan);
  std::vector<Statement> statements;
  bool only_reads = true;
  std::size_t last = first + 1;
  for (; last < steps.size(); ++last) {
    const std::optional<LibsqlCondition>& condition = steps[last].condition;
    const bool follows =
        condition && condition->kind == LibsqlCondition::Kind::ok && condition->step == last - 1;
    // Also the COMMIT.
    if (!follows) co_return false;
    const SqlScan scan = session_.read_sql(steps[last].statement.statement.sql);
    if (is_control(scan) || (!may_write && !is_query(scan))) break;
    if (stream_pragma_of(scan, session_.access().dialect) ||
        (state_.pragmas.is_on(StreamPragma::query_only) && may_write_database(scan)))
      co_return false;
    only_reads &= scan.verb == "SELECT" || scan.verb == "VALUES";
    // Within a transaction, this changes nothing.
    const bool is_ignored = connection_setting(scan) != nullptr;
    statements.push_back(is_ignored ? Statement{.sql = "PRAGMA foreign_keys"}
                                    : steps[last].statement.statement);
  }
  const bool is_whole =
      last < steps.size() && is_commit(session_.read_sql(steps[last].statement.statement.sql));
  if (!is_whole || statements.empty()) co_return false;
  Result<WriteReceipt> receipt = WriteReceipt{};
  if (only_reads) {
    receipt = co_await session_.read_together(std::move(statements));
  } else {
    receipt = co_await session_.write(std::move(statements));
  }
  if (receipt) {
    answers.emplace_back(LibsqlAnswer{});
    add_answers(steps, *receipt, !only_reads, answers);
    answers.emplace_back(LibsqlAnswer{});
    co_return true;
  }
  // The statements before one that fails have results too, which they give one after the other.
  const Error& error = receipt.error();
  const bool is_late =
      error.code == ErrorCode::statement_timeout || error.code == ErrorCode::deadline_exceeded;
  if (error.statement && error.outcome == Outcome::not_applied && !is_late) co_return false;
  // In steps, it has the same key, stores no results, and tells what has become of that key.
  if (session_.may_be_too_large_to_keep(error) || error.code == ErrorCode::idempotency_key_reused)
    co_return false;
  // It stays open, and the client may still end it.
  session_.begin(kind_begun_by(begin_scan));
  answers.emplace_back(LibsqlAnswer{});
  answers.emplace_back(fail(receipt));
  if (error.outcome == Outcome::unknown) {
    // None of them may look skipped.
    state_.broken = Broken::by_doubt;
    while (answers.size() <= last) answers.emplace_back(fail(receipt));
  }
  answers.resize(last + 1);
  co_return true;
}

}  // namespace quorate
