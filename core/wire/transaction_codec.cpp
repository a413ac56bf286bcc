#include "core/wire/transaction_codec.hpp"

#include <string_view>
#include <utility>

#include "base/util/error_reason.hpp"
#include "core/wire/command_codec.hpp"

namespace quorate {
namespace {

// Marks a continuation. Its clock is 0, and its answer is the progress.
constexpr std::string_view kContinuationSql = "SELECT 'continued'";
constexpr std::string_view kSeriesSql = "SELECT 'series'";

// Minimum encoded size of each item.
constexpr std::size_t kValueBytes = 1;
constexpr std::size_t kNameBytes = 4;
constexpr std::size_t kNamedValueBytes = 5;
constexpr std::size_t kStatementBytes = 22;

// Flags in the last byte of a statement. What follows depends on them.
constexpr std::uint8_t kAllowsNoRows = 1;
constexpr std::uint8_t kHasParameterRows = 2;
constexpr std::uint8_t kIsRepetition = 4;
constexpr std::uint8_t kIsAnswered = 8;
constexpr std::uint8_t kHasFailed = 16;
constexpr std::uint8_t kAllFlags = 31;

void put(Encoder& out, const ParameterRows& rows) {
  out.put(static_cast<std::uint32_t>(rows.count()));
  out.put(static_cast<std::uint32_t>(rows.width()));
  out.put(static_cast<std::uint32_t>(rows.names().size()));
  for (const std::string& name : rows.names()) out.put(std::string_view(name));
  out.put(rows.bytes());
}

ParameterRows get_parameter_rows(Decoder& in) {
  const auto count = in.get<std::uint32_t>();
  const auto width = in.get<std::uint32_t>();
  ParameterRows::Names names(in.get_count(kNameBytes));
  for (std::string& name : names) name = in.get_string();
  std::string bytes = in.get_string();
  if (in.failed()) return {};
  const auto rows = ParameterRows::parse(count, width, std::move(names), std::move(bytes));
  if (rows) return *rows;
  in.refuse();
  return {};
}

void put(Encoder& out, const Statement& statement) {
  if (statement.command) {
    put_command(out, *statement.command);
  } else {
    out.put(std::string_view(statement.sql));
    put(out, statement.parameters);
  }
  out.put(static_cast<std::uint8_t>(statement.expect_rows.has_value()));
  out.put(statement.expect_rows.value_or(0));
  const bool has_rows = !statement.rows.empty();
  const std::optional<Repetition>& repetition = statement.repetition;
  const bool is_answered = repetition && repetition->answer;
  out.put(static_cast<std::uint8_t>(
      (statement.allow_no_rows ? kAllowsNoRows : 0) | (has_rows ? kHasParameterRows : 0) |
      (repetition ? kIsRepetition : 0) | (is_answered ? kIsAnswered : 0) |
      (repetition && repetition->has_failed ? kHasFailed : 0)));
  if (has_rows) put(out, statement.rows);
  if (!repetition) return;
  out.put(repetition->clock_ms);
  out.put(repetition->seed);
  if (!is_answered) return;
  out.put(repetition->answer->high);
  out.put(repetition->answer->low);
}

Statement get_statement(Decoder& in) {
  Statement statement;
  statement.sql = in.get_string();
  statement.parameters = get_parameters(in);
  const bool expects = in.get<std::uint8_t>() != 0;
  const auto rows = in.get<std::int64_t>();
  if (expects) statement.expect_rows = rows;
  const auto flags = in.get<std::uint8_t>();
  if (flags > kAllFlags) in.refuse();
  statement.allow_no_rows = (flags & kAllowsNoRows) != 0;
  if ((flags & kHasParameterRows) != 0) statement.rows = get_parameter_rows(in);
  if ((flags & kIsRepetition) == 0) return statement;
  Repetition& repetition = statement.repetition.emplace();
  repetition.clock_ms = in.get<std::int64_t>();
  repetition.seed = in.get<std::uint64_t>();
  repetition.has_failed = (flags & kHasFailed) != 0;
  if ((flags & kIsAnswered) != 0)
    repetition.answer = Digest{in.get<std::uint64_t>(), in.get<std::uint64_t>()};
  return statement;
}

}  // namespace

void put(Encoder& out, const Parameters& parameters) {
  out.put(static_cast<std::uint32_t>(parameters.positional.size()));
  for (const Value& value : parameters.positional) out.put(value);
  out.put(static_cast<std::uint32_t>(parameters.named.size()));
  for (const auto& [name, value] : parameters.named) {
    out.put(std::string_view(name));
    out.put(value);
  }
}

Parameters get_parameters(Decoder& in) {
  Parameters parameters;
  parameters.positional.resize(in.get_count(kValueBytes));
  for (Value& value : parameters.positional) value = in.get_value();
  parameters.named.resize(in.get_count(kNamedValueBytes));
  for (auto& [name, value] : parameters.named) {
    name = in.get_string();
    value = in.get_value();
  }
  return parameters;
}

void put(Encoder& out, const std::vector<Statement>& statements) {
  out.put(static_cast<std::uint32_t>(statements.size()));
  for (const Statement& statement : statements) put(out, statement);
}

std::vector<Statement> get_statements(Decoder& in) {
  std::vector<Statement> statements(in.get_count(kStatementBytes));
  for (Statement& statement : statements) statement = get_statement(in);
  return statements;
}

void put_statements(Encoder& out, const Transaction& transaction) {
  if (!is_continuation(transaction) && !transaction.is_series)
    return put(out, transaction.statements);
  out.put(static_cast<std::uint32_t>(transaction.statements.size() + 1));
  put(out, Statement{.sql = std::string(transaction.is_series ? kSeriesSql : kContinuationSql),
                     .repetition = Repetition{.answer = transaction.lock.progress}});
  for (const Statement& statement : transaction.statements) put(out, statement);
}

void decode_marks(Transaction& transaction) {
  std::vector<Statement>& statements = transaction.statements;
  if (statements.empty()) {
    if (is_step(transaction)) transaction.lock.kind = StepKind::release;
    return;
  }
  const std::optional<Repetition>& mark = statements.front().repetition;
  if (!mark || mark->clock_ms != 0 || !mark->answer) return;
  const std::string& sql = statements.front().sql;
  if (is_step(transaction) && sql == kContinuationSql) {
    transaction.lock = LockStep::continuation(transaction.lock.id, *mark->answer);
  } else if (!is_step(transaction) && sql == kSeriesSql && statements.size() == 2 &&
             !statements.back().rows.empty()) {
    transaction.is_series = true;
  } else {
    return;
  }
  statements.erase(statements.begin());
}

void decode_commands(Transaction& transaction) {
  for (Statement& statement : transaction.statements) {
    statement.command =
        decode_command(std::exchange(statement.sql, {}), std::exchange(statement.parameters, {}));
  }
}

}  // namespace quorate
