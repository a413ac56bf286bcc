// Runs several statements of a libSQL client, with as few transactions of the database as possible.
#include <algorithm>

#include "server/libsql/libsql_conditions.hpp"
#include "server/libsql/libsql_control.hpp"
#include "server/libsql/libsql_stream.hpp"

namespace quorate {

using boost::asio::awaitable;

awaitable<Result<void>> LibsqlStream::run_script(std::string_view script) {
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
  bool is_begun = is_in_transaction_;
  for (SqlScan scan = read_sql(script); scan.has_statement; scan = read_sql(script)) {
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
  if (is_own) end();
  co_return fail(**failed);
}

awaitable<LibsqlStream::StepAnswers> LibsqlStream::run_steps(std::vector<LibsqlStep> steps) {
  StepAnswers answers;
  while (answers.size() < steps.size()) {
    const std::size_t next = answers.size();
    const std::optional<LibsqlCondition>& condition = steps[next].condition;
    if (condition && !holds(*condition, answers, is_autocommit())) {
      answers.emplace_back();
      continue;
    }
    const bool is_done =
        co_await run_whole(steps, answers) || co_await run_together(steps, answers);
    if (!is_done) answers.emplace_back(co_await run(std::move(steps[next].statement.statement)));
  }
  co_return answers;
}

// Within a transaction, each request runs all statements before it again, so many at once are much
// faster. Returns false if that is not possible, or one fails.
awaitable<bool> LibsqlStream::run_together(const std::vector<LibsqlStep>& steps,
                                           StepAnswers& answers) {
  if (!is_in_transaction_ || broken_ != Broken::no) co_return false;
  std::vector<Statement> statements;
  for (std::size_t i = answers.size(); i < steps.size(); ++i) {
    const std::optional<LibsqlCondition>& condition = steps[i].condition;
    const bool follows = !condition || i == answers.size() ||
                         (condition->kind == LibsqlCondition::Kind::ok && condition->step == i - 1);
    const SqlScan scan = read_sql(steps[i].statement.statement.sql);
    const bool is_plain =
        !is_control(scan) && scan.words.front() != "PRAGMA" && (!is_read_only_ || is_query(scan));
    if (!follows || !is_plain) break;
    statements.push_back(steps[i].statement.statement);
  }
  const std::size_t count = statements.size();
  if (count < 2) co_return false;
  Result<WriteReceipt> receipt = co_await transaction_.run(std::move(statements));
  if (!receipt) co_return false;
  std::vector<StatementResult>& results = receipt->result.statements;
  for (std::size_t i = results.size() - count; i < results.size(); ++i)
    answers.emplace_back(to_libsql_answer(std::move(results[i])));
  note_write(**answers.back());
  (*answers.back())->memory = std::move(receipt->result.memory);
  co_return true;
}

awaitable<bool> LibsqlStream::run_whole(std::vector<LibsqlStep>& steps, StepAnswers& answers) {
  const std::size_t first = answers.size();
  const SqlScan begin_scan = read_sql(steps[first].statement.statement.sql);
  if (is_in_transaction_ || !is_begin(begin_scan)) co_return false;
  const bool may_write = !is_read_only_begin(begin_scan);
  std::vector<Statement> statements;
  std::size_t last = first + 1;
  for (; last < steps.size(); ++last) {
    const std::optional<LibsqlCondition>& condition = steps[last].condition;
    const bool follows =
        condition && condition->kind == LibsqlCondition::Kind::ok && condition->step == last - 1;
    // Also the COMMIT.
    if (!follows) co_return false;
    const SqlScan scan = read_sql(steps[last].statement.statement.sql);
    if (is_control(scan) || (!may_write && !is_query(scan))) break;
    Statement& statement = steps[last].statement.statement;
    // Within a transaction, this changes nothing.
    if (is_about_references(scan) || connection_setting(scan) != nullptr)
      statement = {.sql = "PRAGMA foreign_keys"};
    statements.push_back(statement);
  }
  const bool is_whole =
      last < steps.size() && is_commit(read_sql(steps[last].statement.statement.sql));
  if (!is_whole || statements.empty()) co_return false;
  Result<WriteReceipt> receipt = co_await write(std::move(statements));
  answers.emplace_back(LibsqlAnswer{});
  if (receipt) {
    for (StatementResult& result : receipt->result.statements)
      answers.emplace_back(to_libsql_answer(std::move(result)));
    note_write(**answers.back());
    (*answers.back())->memory = std::move(receipt->result.memory);
    answers.emplace_back(LibsqlAnswer{});
    co_return true;
  }
  // It stays open, as it would with one statement after the other.
  begin();
  const std::size_t failed = receipt.error().statement.value_or(0);
  std::vector<Statement> before;
  for (std::size_t i = 0; i < failed; ++i)
    before.push_back(std::move(steps[first + 1 + i].statement.statement));
  if (failed != 0) {
    Result<WriteReceipt> tried = co_await transaction_.run(std::move(before));
    // Without them, a COMMIT would lose a part.
    if (!tried) broken_ = Broken::by_others;
    for (std::size_t i = 0; tried && i < failed; ++i)
      answers.emplace_back(to_libsql_answer(std::move(tried->result.statements[i])));
  }
  transaction_.add_failed(std::move(steps[first + 1 + failed].statement.statement),
                          receipt.error());
  answers.emplace_back(fail(receipt));
  answers.resize(last + 1);
  co_return true;
}

}  // namespace quorate
