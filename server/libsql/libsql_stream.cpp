#include "server/libsql/libsql_stream.hpp"

#include "base/util/error_reason.hpp"
#include "server/api/transactions/transaction_fate.hpp"
#include "server/libsql/libsql_control.hpp"

namespace quorate {

using boost::asio::awaitable;

// BEGIN and settings need no database. nullopt: it is something else.
std::optional<Result<LibsqlAnswer>> LibsqlStream::control(const SqlScan& scan) {
  const std::string& first = scan.words.front();
  if (first == "BEGIN") {
    if (state_.is_in_transaction)
      return fail(ErrorCode::sql_error, "cannot start a transaction within a transaction");
    session_.begin(kind_begun_by(scan));
    return LibsqlAnswer{};
  }
  if (is_rollback(scan) || is_commit(scan)) {
    if (state_.is_in_transaction) return std::nullopt;
    return fail(ErrorCode::sql_error, "cannot end a transaction - no transaction is active");
  }
  if (const auto use = stream_pragma_of(scan, session_.access().dialect))
    return session_.use_pragma(*use);
  if (const Value* value = connection_setting(scan))
    return LibsqlAnswer{.columns = {"value"}, .rows = {{*value}}};
  return std::nullopt;
}

awaitable<Result<LibsqlAnswer>> LibsqlStream::run(Statement statement) {
  const SqlScan scan = session_.read_sql(statement.sql);
  // Clients set these around a batch, and do not expect them to fail.
  const bool is_setting = scan.verb == "PRAGMA" && statement.sql.contains('=');
  if (session_.is_late() && !is_setting)
    co_return fail(ErrorCode::deadline_exceeded, "The request took longer than it may.");
  if (!scan.has_statement)
    co_return fail(ErrorCode::sql_error, ErrorReason::no_statement,
                   "The text contains no SQL statement.");
  const bool ends_savepoint =
      state_.is_savepoint && scan.words.front() == "RELEASE" && state_.find_savepoint(scan) == 0;
  if (!ends_savepoint) {
    const std::string& first = scan.words.front();
    if (first == "SAVEPOINT" || first == "RELEASE" || (first == "ROLLBACK" && !is_rollback(scan)))
      co_return co_await session_.change_savepoints(scan);
    if (auto answer = control(scan)) co_return std::move(*answer);
    if (state_.pragmas.is_on(StreamPragma::query_only) && !is_control(scan) &&
        may_write_database(scan))
      co_return fail(ErrorCode::forbidden_sql, ErrorReason::read_only,
                     "attempt to write a readonly database");
  }
  if (!state_.is_in_transaction) co_return co_await run_with_counters(std::move(statement), scan);
  if (is_rollback(scan)) co_return co_await session_.roll_back();
  if (state_.has_failed_commit && state_.broken == Broken::no) {
    co_return fail(ErrorCode::sql_error,
                   "After a failed COMMIT, a request with an Idempotency-Key can only roll back. "
                   "Continue the transaction in another request.");
  }
  const bool commits = is_commit(scan) || ends_savepoint;
  if (commits && (state_.broken == Broken::no || state_.broken == Broken::by_commit))
    co_return co_await session_.commit();
  if (state_.broken != Broken::no) co_return std::unexpected(state_.refusal());
  if (state_.is_read_only && !is_query(scan))
    co_return fail(ErrorCode::forbidden_sql, ErrorReason::read_only,
                   "attempt to write a readonly database");
  if (!is_query(scan)) {
    if (auto sent = co_await session_.send_pragmas(); !sent) co_return fail(sent);
  }
  co_return co_await run_with_counters(std::move(statement), scan);
}

// Within a transaction, the database has the counters, unless nothing in it has set them yet.
awaitable<Result<LibsqlAnswer>> LibsqlStream::run_with_counters(Statement statement,
                                                                const SqlScan& scan) {
  std::optional<std::string> filled = session_.access().dialect == SqlDialect::sqlite
                                          ? state_.counters.fill_in(statement.sql)
                                          : std::nullopt;
  Result<LibsqlAnswer> answer;
  if (state_.is_in_transaction) {
    answer = co_await session_.try_next(statement);
    const bool may_lack_value = !answer && answer.error().code == ErrorCode::sql_error;
    if (!filled || !may_lack_value || state_.broken != Broken::no) co_return answer;
  }
  if (filled) statement.sql = *filled;
  if (state_.is_in_transaction)
    answer = co_await session_.try_next(std::move(statement));
  else
    answer = co_await run_alone(std::move(statement), scan);
  if (answer && filled) {
    for (std::string& column : answer->columns) column = name_before_filling(std::move(column));
  }
  co_return answer;
}

awaitable<Result<LibsqlAnswer>> LibsqlStream::run_alone(Statement statement, const SqlScan& scan) {
  const std::string& first = scan.words.front();
  const bool may_read = first == "SELECT" || first == "VALUES" || first == "WITH" ||
                        first == "EXPLAIN" || first == "PRAGMA";
  if (may_read) {
    Result<LibsqlAnswer> answer =
        co_await session_.read(statement, session_.access().limits.result_rows);
    const bool is_write = !answer && answer.error().code == ErrorCode::forbidden_sql;
    if (!is_write || first == "EXPLAIN") co_return answer;
  }
  co_return co_await write_alone(std::move(statement));
}

awaitable<Result<LibsqlAnswer>> LibsqlStream::write_alone(Statement statement) {
  const std::string sql = statement.sql;
  std::vector<Statement> statements;
  // Only with a key may it be needed again.
  statements.push_back(session_.keyed().has_key() ? statement : std::exchange(statement, {}));
  Result<WriteReceipt> receipt = co_await session_.write(std::move(statements));
  if (receipt) {
    LibsqlAnswer answer = take_answer(*receipt);
    state_.note_write(answer, sql, session_.access().dialect);
    co_return answer;
  }
  if (receipt.error().code == ErrorCode::idempotency_key_reused)
    co_return fail(already_committed());
  if (!session_.may_be_too_large_to_keep(receipt.error())) co_return fail(receipt);
  // A transaction in steps commits under the same key, and stores no results.
  session_.begin(TransactionKind::immediate);
  Result<LibsqlAnswer> answer = co_await run(std::move(statement));
  if (answer) {
    const Result<LibsqlAnswer> committed = co_await session_.commit();
    if (!committed) answer = fail(committed);
  }
  session_.end();
  co_return answer;
}

awaitable<Result<LibsqlAnswer>> LibsqlStream::describe(Statement statement) {
  const SqlScan scan = session_.read_sql(statement.sql);
  if (is_control(scan)) co_return LibsqlAnswer{};
  if (const auto use = stream_pragma_of(scan, session_.access().dialect))
    co_return use->value ? LibsqlAnswer{} : session_.use_pragma(*use);
  if (connection_setting(scan) != nullptr) co_return LibsqlAnswer{.columns = {"value"}};
  Result<LibsqlAnswer> answer = co_await session_.read(statement, 0);
  // A reader cannot even compile some definitions and settings. If they are forbidden in a
  // transaction too, running them says so.
  const bool has_no_rows = !is_query(scan) || scan.verb == "PRAGMA";
  if (!answer && answer.error().code == ErrorCode::forbidden_sql && has_no_rows)
    co_return LibsqlAnswer{};
  const bool may_be_new = !answer && answer.error().code == ErrorCode::sql_error;
  const bool may_try = state_.is_in_transaction && session_.access().dialect == SqlDialect::sqlite;
  if (!may_be_new || !may_try || session_.transaction().size() == 0) co_return answer;
  // It may be about a table that only the transaction has.
  Result<WriteReceipt> receipt = co_await session_.transaction().preview(std::move(statement));
  if (receipt) co_return take_answer(*receipt);
  if (receipt.error().code != ErrorCode::constraint_failed) co_return answer;
  co_return LibsqlAnswer{};
}

}  // namespace quorate
