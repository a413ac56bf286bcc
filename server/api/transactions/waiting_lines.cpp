#include "server/api/transactions/waiting_lines.hpp"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "core/data/series.hpp"
#include "core/sql/sql_words.hpp"
#include "core/util/ascii.hpp"

namespace quorate {
namespace {

// Later lines wait for a series, which only a long one makes up for.
constexpr std::size_t kShortestSeries = 128;
constexpr std::size_t kHighestPenalty = 64;

// Rows would make the results of a series too large.
bool writes_without_returning(const std::string& sql) {
  const std::string verb = scan_sql(sql).verb;
  return (verb == "INSERT" || verb == "REPLACE" || verb == "UPDATE" || verb == "DELETE") &&
         !to_lower(sql).contains("returning");
}

bool is_one_plain_statement(const Transaction& transaction) {
  if (transaction.statements.size() != 1 || transaction.key || transaction.checks_references_at_end)
    return false;
  const Parameters& parameters = transaction.statements.front().parameters;
  return parameters.positional.empty() != parameters.named.empty();
}

bool differ_only_in_values(const Transaction& first, const Transaction& other) {
  const Statement& a = first.statements.front();
  const Statement& b = other.statements.front();
  const auto name = [](const auto& each) -> const std::string& { return each.first; };
  return a.sql == b.sql && a.expect_rows == b.expect_rows && a.allow_no_rows == b.allow_no_rows &&
         first.mode == other.mode &&
         a.parameters.positional.size() == b.parameters.positional.size() &&
         std::ranges::equal(a.parameters.named, b.parameters.named, {}, name, name);
}

const Parameters& parameters_of(const TransactionRequest& request) {
  return request.transaction.statements.front().parameters;
}

void add_row(ParameterRowsWriter& rows, const Parameters& parameters) {
  for (const Value& value : parameters.positional) rows.put(value);
  for (const auto& [name, value] : parameters.named) rows.put(value);
  rows.end_row();
}

ParameterRows take_rows(ParameterRowsWriter& rows, const Parameters& first) {
  ParameterRows::Names names;
  for (const auto& [name, value] : first.named) names.push_back(name);
  return rows.take(first.positional.size() + first.named.size(), std::move(names));
}

}  // namespace

bool WaitingLines::continues(const Run& run, std::uint64_t number,
                             const TransactionRequest& request) const {
  // A short timeout might end because of the other lines.
  return run.numbers.first + run.numbers.count == number && request.timeout >= usual_timeout_ &&
         request.timeout == run.first.timeout && is_one_plain_statement(request.transaction) &&
         is_one_plain_statement(run.first.transaction) &&
         differ_only_in_values(run.first.transaction, request.transaction);
}

void WaitingLines::add(std::uint64_t number, TransactionRequest request, std::size_t most) {
  Run* const last = runs_.empty() ? nullptr : &runs_.back();
  if (singles_ != 0) --singles_;
  if (singles_ != 0 || most < kShortestSeries || last == nullptr || last->numbers.count >= most ||
      !continues(*last, number, request)) {
    runs_.push_back({.numbers = {.first = number, .count = 1}, .first = std::move(request)});
    return;
  }
  if (last->numbers.count++ == 1) add_row(last->gathered, parameters_of(last->first));
  add_row(last->gathered, parameters_of(request));
}

// Puts each of its lines in front, as a run of its own.
void WaitingLines::split(const Run& run) {
  std::vector<Run> lines;
  lines.reserve(run.numbers.count);
  for (ParameterRowsReader reader(run.rows); reader.next();) {
    Run line{.numbers = {.first = run.numbers.first + lines.size(), .count = 1},
             .first = run.first};
    set_values(line.first.transaction.statements.front().parameters, reader.row());
    lines.push_back(std::move(line));
  }
  runs_.insert(runs_.begin(), std::move_iterator(lines.begin()), std::move_iterator(lines.end()));
}

TransactionRequest WaitingLines::take() {
  for (;;) {
    Run run = std::move(runs_.front());
    runs_.pop_front();
    if (run.numbers.count == 1) return std::move(run.first);
    run.rows = take_rows(run.gathered, parameters_of(run.first));
    TransactionRequest series = run.first;
    Statement& statement = series.transaction.statements.front();
    if (run.numbers.count < kShortestSeries || !writes_without_returning(statement.sql)) {
      split(run);
      continue;
    }
    statement.parameters = {};
    statement.rows = run.rows;
    series.transaction.is_series = true;
    series_ = std::move(run);
    return series;
  }
}

void WaitingLines::end_series(bool failed) {
  const std::optional<Run> ended = std::exchange(series_, std::nullopt);
  if (!ended) return;
  penalty_ = failed ? std::clamp<std::size_t>(2 * penalty_, 1, kHighestPenalty) : 0;
  singles_ = penalty_ * ended->numbers.count;
  if (failed) split(*ended);
}

}  // namespace quorate
