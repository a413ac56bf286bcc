#include "server/api/transactions/waiting_lines.hpp"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "base/sql/sql_words.hpp"
#include "base/util/ascii.hpp"
#include "core/data/series.hpp"

namespace quorate {
namespace {

// Later lines wait for a series, which only a long one makes up for.
constexpr std::size_t kShortestSeries = 128;
constexpr std::size_t kHighestPenalty = 64;
// A shorter run would not make up for finding its pattern.
constexpr std::size_t kLinesBeforePattern = 8;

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

bool have_same_form(const Parameters& a, const Parameters& b) {
  const auto name = [](const auto& each) -> const std::string& { return each.first; };
  return a.positional.size() == b.positional.size() &&
         std::ranges::equal(a.named, b.named, {}, name, name);
}

bool differ_only_in_values(const Transaction& first, const Transaction& other) {
  const Statement& a = first.statements.front();
  const Statement& b = other.statements.front();
  return a.sql == b.sql && a.expect_rows == b.expect_rows && a.allow_no_rows == b.allow_no_rows &&
         first.mode == other.mode && have_same_form(a.parameters, b.parameters);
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

WaitingLines::Run* WaitingLines::run_before(std::uint64_t number, std::size_t most) {
  if (singles_ != 0 || most < kShortestSeries || runs_.empty()) return nullptr;
  const Numbers& last = runs_.back().numbers;
  return last.first + last.count == number && last.count < most ? &runs_.back() : nullptr;
}

bool WaitingLines::continues(const Run& run, const TransactionRequest& request) const {
  // A short timeout might end because of the other lines.
  return request.timeout >= *limits_.default_timeout && request.timeout == run.first.timeout &&
         is_one_plain_statement(request.transaction) &&
         is_one_plain_statement(run.first.transaction) &&
         differ_only_in_values(run.first.transaction, request.transaction);
}

void WaitingLines::add(std::uint64_t number, std::string_view line, TransactionRequest request,
                       std::size_t most) {
  if (singles_ != 0) --singles_;
  Run* const last = run_before(number, most);
  if (last == nullptr || !continues(*last, request)) {
    runs_.push_back({.numbers = {.first = number, .count = 1}, .first = std::move(request)});
    return;
  }
  if (last->numbers.count++ == 1) add_row(last->gathered, parameters_of(last->first));
  add_row(last->gathered, parameters_of(request));
  if (last->numbers.count == kLinesBeforePattern &&
      writes_without_returning(request.transaction.statements.front().sql))
    last->pattern = LinePattern::of(line);
}

bool WaitingLines::add_alike(std::uint64_t number, std::string_view line, std::size_t most) {
  Run* const last = run_before(number, most);
  if (last == nullptr || !last->pattern) return false;
  const std::optional<Parameters> parameters = last->pattern->parameters_in(line, limits_);
  if (!parameters || !have_same_form(*parameters, parameters_of(last->first))) return false;
  ++last->numbers.count;
  add_row(last->gathered, *parameters);
  return true;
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
