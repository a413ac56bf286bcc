#include "server/libsql/libsql_batch.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "server/libsql/libsql_conditions.hpp"
#include "server/libsql/libsql_control.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

// Whether each step is a query to run apart, provided that the BEGINs and COMMITs before it
// succeed. The steps of a transaction stay together, because the stream runs them much faster so.
std::vector<bool> find_queries_apart(const LibsqlCall& call, const std::vector<LibsqlStep>& steps,
                                     LongResults long_results) {
  const auto scan_of = [&call](const LibsqlStep& step) {
    return scan_sql(step.statement.statement.sql, call.served.access.dialect);
  };
  std::vector<bool> is_apart(steps.size());
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const bool may_be_long =
        long_results == LongResults::streamed || !steps[i].statement.wants_rows;
    is_apart[i] =
        may_be_long && is_plain_query(steps[i].statement.statement.sql, call.served.access.dialect);
  }
  if (std::ranges::find(is_apart, true) == is_apart.end()) return is_apart;
  bool is_begun = !call.stream.is_autocommit();
  for (std::size_t i = 0; i < steps.size(); ++i) {
    if (is_apart[i]) {
      is_apart[i] = !is_begun;
      continue;
    }
    const SqlScan scan = scan_of(steps[i]);
    is_begun = is_begin(scan) || (is_begun && !is_commit(scan) && !is_rollback(scan));
  }
  return is_apart;
}

void drop_rows(LibsqlAnswer& answer) {
  answer.rows = std::vector<Row>();
}

// Has the stream run the next steps, up to `end`.
awaitable<void> run_in_stream(LibsqlCall& call, std::vector<LibsqlStep>& steps, std::size_t end,
                              StepAnswers& answers) {
  std::vector<LibsqlStep> part;
  std::vector<bool> wants_rows;
  for (std::size_t i = answers.size(); i < end; ++i) {
    if (steps[i].condition) count_from_next_step(*steps[i].condition, answers);
    wants_rows.push_back(steps[i].statement.wants_rows);
    part.push_back(std::move(steps[i]));
  }
  StepAnswers more = co_await call.steps.run_steps(std::move(part));
  for (std::size_t i = 0; i < more.size(); ++i) {
    if (more[i] && *more[i] && !wants_rows[i]) drop_rows(**more[i]);
  }
  std::ranges::move(more, std::back_inserter(answers));
}

// If a later step depends on it, a long query must be known to reach its end before that step runs.
awaitable<Result<BegunQuery>> run_apart(LibsqlCall& call, const std::vector<LibsqlStep>& steps,
                                        std::size_t number) {
  const Statement& query = steps[number].statement.statement;
  if (!steps[number].statement.wants_rows) {
    Result<LibsqlAnswer> answer = co_await run_without_rows(call, query);
    if (!answer) co_return fail(answer);
    co_return BegunQuery{.answer = std::move(*answer)};
  }
  Result<BegunQuery> begun = co_await begin_query(call, query);
  const auto depends = [number](const LibsqlStep& step) {
    return step.condition && refers_to(*step.condition, number);
  };
  const auto later = steps.begin() + static_cast<std::ptrdiff_t>(number + 1);
  if (begun && begun->rest.stream && std::any_of(later, steps.end(), depends)) {
    if (auto ended = co_await run_without_rows(call, query); !ended) co_return fail(ended);
  }
  co_return begun;
}

}  // namespace

awaitable<BatchResults> run_libsql_batch(LibsqlCall& call, std::vector<LibsqlStep> steps,
                                         LongResults long_results) {
  const std::vector<bool> is_apart = find_queries_apart(call, steps, long_results);
  BatchResults results;
  StepAnswers& answers = results.answers;
  KeyedRequest& keyed = call.session.keyed();
  while (answers.size() < steps.size() && !keyed.interruption()) {
    const std::size_t next = answers.size();
    keyed.go_to_step(next);
    if (!is_apart[next] || !call.stream.is_autocommit()) {
      std::size_t end = next + 1;
      while (end < steps.size() && !is_apart[end]) ++end;
      co_await run_in_stream(call, steps, end, answers);
    } else if (steps[next].condition && !holds(*steps[next].condition, answers, true)) {
      answers.emplace_back();
    } else if (Result<BegunQuery> begun = co_await run_apart(call, steps, next)) {
      answers.emplace_back(std::move(begun->answer));
      if (begun->rest.stream) results.remaining.emplace(next, std::move(begun->rest));
    } else {
      keyed.note(begun.error());
      answers.emplace_back(fail(begun));
    }
  }
  co_return results;
}

awaitable<Result<LibsqlAnswer>> run_libsql_statement(LibsqlCall& call, LibsqlStatement statement) {
  if (!statement.wants_rows && call.stream.is_autocommit() &&
      is_plain_query(statement.statement.sql, call.served.access.dialect))
    co_return co_await run_without_rows(call, statement.statement);
  Result<LibsqlAnswer> answer = co_await call.stream.run(std::move(statement.statement));
  if (answer && !statement.wants_rows) drop_rows(*answer);
  co_return answer;
}

}  // namespace quorate
