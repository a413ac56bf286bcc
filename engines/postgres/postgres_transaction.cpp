#include "engines/postgres/postgres_transaction.hpp"

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <utility>

#include "engines/common/row_count.hpp"
#include "engines/postgres/postgres_copy.hpp"
#include "engines/postgres/postgres_error.hpp"
#include "engines/postgres/postgres_values.hpp"

namespace quorate {
namespace {

// Rows of parameters that are sent before their results are read.
constexpr std::size_t kRowsAtOnce = 1'000;
constexpr std::size_t kRowsToCopy = 100;
// COPY is one statement. Rules do not see it, triggers see it only once, rows may refer to later
// ones, and it may choose what the database generates for others. A user's function in a CHECK or
// DEFAULT may look at the rows before.
const std::string kCopyIsEqual =
    "SELECT relkind = 'r' AND NOT relhasrules AND NOT EXISTS (SELECT FROM pg_trigger "
    "WHERE tgrelid = c.oid AND NOT tgisinternal) AND NOT EXISTS (SELECT FROM pg_constraint "
    "WHERE conrelid = c.oid AND confrelid = c.oid) AND NOT EXISTS (SELECT FROM pg_attribute "
    "WHERE attrelid = c.oid AND attidentity = 'a') AND NOT EXISTS (SELECT FROM pg_depend d "
    "WHERE refclassid = 'pg_proc'::regclass AND (objid IN (SELECT oid FROM pg_constraint "
    "WHERE conrelid = c.oid) OR objid IN (SELECT oid FROM pg_attrdef WHERE adrelid = c.oid))) "
    "FROM pg_class c WHERE oid = to_regclass($1)";
constexpr std::size_t kCopiedAtOnce = 256UL * 1024;

}  // namespace

PostgresTransaction::PostgresTransaction(PostgresConnection& connection,
                                         const Transaction& transaction,
                                         const PrepareLimits& limits, PostgresConnection::Stop stop)
    : connection_(connection),
      transaction_(transaction),
      limits_(limits),
      stop_(std::move(stop)),
      budget_(limits.max_rows, limits.bytes_for(transaction)) {}

// Sends as many statements at once as possible: a later one may run although an earlier one has
// failed a check, but the whole transaction is rolled back then.
Result<TransactionResult> PostgresTransaction::run(const Ending& ending) {
  Result<void> done;
  for (const Statement& statement : transaction_.statements) {
    done = statement.rows.empty() ? send(statement) : wait_for_sent();
    if (done && !statement.rows.empty()) done = run_rows(statement);
    if (!done) break;
  }
  // An earlier statement may have failed, too, and comes first.
  if (Result<void> read = wait_for_sent(done ? ending : Ending()); !read) done = read;
  if (!done) {
    // Unless it was the commit.
    if (result_.statements.size() < transaction_.statements.size())
      done.error().statement = result_.statements.size();
    return fail(done);
  }
  return end();
}

Result<TransactionResult> PostgresTransaction::end() {
  if (auto kept = check_kept(transaction_, result_, limits_); !kept) return fail(kept);
  result_.memory = budget_.take_memory();
  return std::move(result_);
}

Result<PostgresText> PostgresTransaction::check(const Statement& statement) {
  const bool has_parameters = statement.parameters != Parameters{} || !statement.rows.empty();
  Result<PostgresText> text = read_postgres_text(statement.sql, has_parameters);
  if (text && limits_.definitions && text->kind == PostgresKind::definition)
    return fail(*limits_.definitions);
  return text;
}

Result<void> PostgresTransaction::send(const Statement& statement) {
  const Result<PostgresText> text = check(statement);
  if (!text) return fail(text);
  const auto values = match_parameters(text->placeholders, statement.parameters);
  if (!values) return fail(values);
  if (auto sent = connection_.send(text->sql, *values); !sent) return sent;
  ++sent_;
  return {};
}

Result<void> PostgresTransaction::read_sent() {
  for (; sent_ != 0; --sent_) {
    StatementResult result;
    if (auto done = read(transaction_.statements[result_.statements.size()], result); !done)
      return done;
    result_.statements.push_back(std::move(result));
  }
  return {};
}

Result<void> PostgresTransaction::wait_for_sent(const Ending& ending) {
  if (sent_ == 0) return {};
  if (ending.send) {
    if (auto sent = ending.send(); !sent) return sent;
  }
  if (auto synced = connection_.sync(); !synced) return synced;
  Result<void> done = read_sent();
  sent_ = 0;
  if (done && ending.send) done = connection_.read_rest(stop_, ending.on_row);
  failure_ = connection_.failure();
  const Result<void> finished = connection_.finish(stop_);
  return done ? finished : done;
}

Result<void> PostgresTransaction::run_rows(const Statement& statement) {
  const Result<PostgresText> text = check(statement);
  if (!text) return fail(text);
  if (text->kind == PostgresKind::definition && text->placeholders.empty()) return takes_no_rows();
  const auto places = match_rows(text->placeholders, statement.rows);
  if (!places) return fail(places);
  StatementResult all;
  const auto copied = copy(statement, *text, *places);
  if (!copied) return fail(copied);
  if (*copied) {
    all.rows_affected = **copied;
    result_.statements.push_back(std::move(all));
    return {};
  }
  Row values(statement.rows.width());
  std::vector<const Value*> parameters;
  for (const std::size_t place : *places) parameters.push_back(&values[place]);
  ParameterRowsReader rows(statement.rows);
  std::size_t read_rows = 0;
  Result<void> done;
  for (bool is_over = false; !is_over && done;) {
    std::size_t sent = 0;
    while (sent < kRowsAtOnce && done && !(is_over = !rows.next())) {
      std::ranges::transform(rows.row(), values.begin(), to_value);
      done = connection_.send(text->sql, parameters);
      sent += done ? 1 : 0;
    }
    if (auto synced = connection_.sync(); !synced) return synced;
    Result<void> good;
    for (; sent != 0 && good; --sent) {
      good = read(statement, all);
      if (good) ++read_rows;
    }
    failure_ = connection_.failure();
    if (auto finished = connection_.finish(stop_); !finished) return finished;
    if (!good) done = good;
  }
  if (!done) {
    done.error().params_index = read_rows;
    return done;
  }
  result_.statements.push_back(std::move(all));
  return {};
}

Result<std::optional<std::int64_t>> PostgresTransaction::copy(
    const Statement& statement, const PostgresText& text, const std::vector<std::size_t>& places) {
  if (statement.rows.count() < kRowsToCopy || statement.expect_rows) return std::nullopt;
  const std::optional<CopyCommand> command = copy_command(text);
  if (!command) return std::nullopt;
  bool is_equal = false;
  const Value table = command->table;
  const auto note = [&is_equal](const PGresult* row) {
    is_equal = value_of(row, 0, 0) == Value(std::int64_t{1});
  };
  if (auto asked = connection_.run(kCopyIsEqual, {&table}, stop_, note); !asked) return fail(asked);
  if (!is_equal) return std::nullopt;
  if (auto saved = connection_.run("SAVEPOINT copy"); !saved) return fail(saved);
  ParameterRowsReader rows(statement.rows);
  const auto next = [&]() -> std::optional<std::string> {
    std::string lines;
    while (lines.size() < kCopiedAtOnce && rows.next()) {
      if (!append_copy_line(lines, rows.row(), places)) return std::nullopt;
    }
    return lines;
  };
  const Result<std::int64_t> copied = connection_.copy(command->sql, next, stop_);
  if (!copied && connection_.is_lost()) return fail(copied);
  const auto ended = connection_.run(copied ? "RELEASE SAVEPOINT copy" : "ROLLBACK TO copy");
  if (!ended) return fail(ended);
  if (!copied) return std::nullopt;
  return *copied;
}

// Adds what the next statement has returned to `result`.
Result<void> PostgresTransaction::read(const Statement& statement, StatementResult& result) {
  const std::size_t rows_before = result.rows.size();
  Result<const PGresult*> row = connection_.next_row(stop_);
  for (; row && *row != nullptr; row = connection_.next_row(stop_)) {
    Row values;
    values.reserve(static_cast<std::size_t>(PQnfields(*row)));
    for (int column = 0; column < PQnfields(*row); ++column)
      values.push_back(value_of(*row, 0, column));
    if (auto added = budget_.add(values); !added) {
      connection_.cancel();
      return added;
    }
    result.rows.push_back(std::move(values));
  }
  if (!row) return fail(row);
  const PGresult* const last = connection_.last();
  if (result.columns.empty() && PQnfields(last) != 0) {
    for (int column = 0; column < PQnfields(last); ++column)
      result.columns.emplace_back(PQfname(last, column));
    if (auto added = budget_.add(result.columns); !added) return added;
  }
  const std::string_view tag = PQcmdStatus(const_cast<PGresult*>(last));
  const bool is_query = tag.starts_with("SELECT");
  const std::int64_t changed = is_query ? 0 : connection_.rows_changed();
  result.rows_affected += changed;
  const bool looks_for_rows =
      tag.starts_with("UPDATE") || tag.starts_with("DELETE") || tag.starts_with("MERGE");
  if (tag.starts_with("INSERT")) {
    if (auto whole = check_upsert(statement, SqlDialect::postgres, changed); !whole) return whole;
  }
  const auto returned = static_cast<std::int64_t>(result.rows.size() - rows_before);
  return check_row_count(statement, looks_for_rows, is_query ? returned : changed);
}

}  // namespace quorate
