#include "server/libsql/libsql_stream.hpp"

#include <algorithm>
#include <array>

#include "base/util/error_reason.hpp"
#include "base/util/quoting.hpp"
#include "core/data/commit_key.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/idempotency_header.hpp"
#include "server/api/transactions/transaction_fate.hpp"
#include "server/libsql/libsql_control.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

// Of the last statement.
LibsqlAnswer take_answer(WriteReceipt& receipt) {
  LibsqlAnswer answer = to_libsql_answer(std::move(receipt.result.statements.back()));
  answer.memory = std::move(receipt.result.memory);
  return answer;
}

}  // namespace

Result<void> LibsqlStream::use_key() {
  Result<KeyedRequest> keyed = KeyedRequest::of(request_);
  if (!keyed) return fail(keyed);
  keyed_ = std::move(*keyed);
  if (keyed_.has_key()) transaction_.expect_retries();
  return {};
}

void LibsqlStream::begin(TransactionKind kind) {
  end();
  transaction_.begin(kind, keyed_.transaction_id());
  is_read_only_ = kind == TransactionKind::read_only;
  is_in_transaction_ = true;
}

void LibsqlStream::end() {
  is_in_transaction_ = is_read_only_ = is_savepoint_ = has_failed_commit_ = false;
  broken_ = Broken::no;
  transaction_.begin();
  savepoints_.clear();
  pragmas_.end_transaction();
  note_orphans();
}

// BEGIN and settings need no database. nullopt: it is something else.
std::optional<Result<LibsqlAnswer>> LibsqlStream::control(const SqlScan& scan) {
  const std::string& first = scan.words.front();
  if (first == "BEGIN") {
    if (is_in_transaction_)
      return fail(ErrorCode::sql_error, "cannot start a transaction within a transaction");
    begin(kind_begun_by(scan));
    return LibsqlAnswer{};
  }
  if (is_rollback(scan) || is_commit(scan)) {
    if (is_in_transaction_) return std::nullopt;
    return fail(ErrorCode::sql_error, "cannot end a transaction - no transaction is active");
  }
  if (const auto use = stream_pragma_of(scan, access_.dialect)) return use_pragma(*use);
  if (const Value* value = connection_setting(scan))
    return LibsqlAnswer{.columns = {"value"}, .rows = {{*value}}};
  return std::nullopt;
}

// The latest one of this name.
std::optional<std::size_t> LibsqlStream::find_savepoint(const SqlScan& scan) const {
  const auto found =
      std::ranges::find(savepoints_.rbegin(), savepoints_.rend(), unquoted(scan.words.back()));
  if (found == savepoints_.rend()) return std::nullopt;
  return static_cast<std::size_t>(savepoints_.rend() - found) - 1;
}

awaitable<Result<LibsqlAnswer>> LibsqlStream::change_savepoints(const SqlScan& scan) {
  if (scan.words.front() == "SAVEPOINT") {
    if (!is_in_transaction_) {
      begin(TransactionKind::deferred);
      is_savepoint_ = true;
    }
    savepoints_.push_back(unquoted(scan.words.back()));
    transaction_.add_savepoint();
    co_return LibsqlAnswer{};
  }
  const std::optional<std::size_t> depth = find_savepoint(scan);
  if (!depth)
    co_return fail(ErrorCode::sql_error, "no such savepoint: " + unquoted(scan.words.back()));
  // An error here would hide the one that the client is handling. The next statement gets it.
  if (broken_ != Broken::no) co_return LibsqlAnswer{};
  Result<void> done;
  if (scan.words.front() == "RELEASE") {
    done = co_await transaction_.release(*depth);
  } else {
    done = co_await transaction_.roll_back_to(*depth);
    pragmas_.note_rollback();
    // What the client wants undone must not be committed.
    if (!done) broken_ = Broken::by_others;
  }
  savepoints_.resize(transaction_.savepoints());
  if (done) co_return LibsqlAnswer{};
  note_break(done.error());
  co_return fail(done);
}

Error LibsqlStream::refusal() const {
  if (broken_ == Broken::by_commit) {
    return {.code = ErrorCode::sql_error, .message = already_committed().message};
  }
  if (broken_ == Broken::by_doubt) {
    return {.code = ErrorCode::leadership_lost,
            .message = "The transaction may have been committed. Look before you run it again.",
            .outcome = Outcome::unknown};
  }
  if (broken_ == Broken::by_others) {
    return {.code = ErrorCode::version_conflict,
            .message =
                "Serialization conflict: data that this transaction read has changed. Roll it "
                "back, and begin it again."};
  }
  return {.code = ErrorCode::sql_error,
          .message = "An error has ended this transaction, as OR ROLLBACK says. Roll it back."};
}

awaitable<Result<LibsqlAnswer>> LibsqlStream::run(Statement statement) {
  const SqlScan scan = read_sql(statement.sql);
  // Clients set these around a batch, and do not expect them to fail.
  const bool is_setting = scan.verb == "PRAGMA" && statement.sql.contains('=');
  if (std::chrono::steady_clock::now() > deadline_ && !is_setting)
    co_return fail(ErrorCode::deadline_exceeded, "The request took longer than it may.");
  if (!scan.has_statement)
    co_return fail(ErrorCode::sql_error, ErrorReason::no_statement,
                   "The text contains no SQL statement.");
  const bool ends_savepoint =
      is_savepoint_ && scan.words.front() == "RELEASE" && find_savepoint(scan) == 0;
  if (!ends_savepoint) {
    const std::string& first = scan.words.front();
    if (first == "SAVEPOINT" || first == "RELEASE" || (first == "ROLLBACK" && !is_rollback(scan)))
      co_return co_await change_savepoints(scan);
    if (auto answer = control(scan)) co_return std::move(*answer);
    if (pragmas_.is_on(StreamPragma::query_only) && !is_control(scan) && may_write_database(scan))
      co_return fail(ErrorCode::forbidden_sql, ErrorReason::read_only,
                     "attempt to write a readonly database");
  }
  if (!is_in_transaction_) co_return co_await run_with_counters(std::move(statement), scan);
  if (is_rollback(scan)) co_return co_await roll_back();
  if (has_failed_commit_ && broken_ == Broken::no) {
    co_return fail(ErrorCode::sql_error,
                   "After a failed COMMIT, a request with an Idempotency-Key can only roll back. "
                   "Continue the transaction in another request.");
  }
  const bool commits = is_commit(scan) || ends_savepoint;
  if (commits && (broken_ == Broken::no || broken_ == Broken::by_commit))
    co_return co_await commit();
  if (broken_ != Broken::no) co_return std::unexpected(refusal());
  if (is_read_only_ && !is_query(scan))
    co_return fail(ErrorCode::forbidden_sql, ErrorReason::read_only,
                   "attempt to write a readonly database");
  if (!is_query(scan)) {
    if (auto sent = co_await send_pragmas(); !sent) co_return fail(sent);
  }
  co_return co_await run_with_counters(std::move(statement), scan);
}

// Within a transaction, the database has the counters, unless nothing in it has set them yet.
awaitable<Result<LibsqlAnswer>> LibsqlStream::run_with_counters(Statement statement,
                                                                const SqlScan& scan) {
  std::optional<std::string> filled =
      access_.dialect == SqlDialect::sqlite ? counters_.fill_in(statement.sql) : std::nullopt;
  Result<LibsqlAnswer> answer;
  if (is_in_transaction_) {
    answer = co_await try_next(statement);
    const bool may_lack_value = !answer && answer.error().code == ErrorCode::sql_error;
    if (!filled || !may_lack_value || broken_ != Broken::no) co_return answer;
  }
  if (filled) statement.sql = *filled;
  if (is_in_transaction_)
    answer = co_await try_next(std::move(statement));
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
    Result<LibsqlAnswer> answer = co_await read(statement, access_.limits.result_rows);
    const bool is_write = !answer && answer.error().code == ErrorCode::forbidden_sql;
    if (!is_write || first == "EXPLAIN") co_return answer;
  }
  co_return co_await write_alone(std::move(statement));
}

awaitable<Result<LibsqlAnswer>> LibsqlStream::write_alone(Statement statement) {
  const std::string sql = statement.sql;
  std::vector<Statement> statements;
  // Only with a key may it be needed again.
  statements.push_back(keyed_.has_key() ? statement : std::exchange(statement, {}));
  Result<WriteReceipt> receipt = co_await write_with_pragmas(std::move(statements));
  if (receipt) {
    LibsqlAnswer answer = take_answer(*receipt);
    note_write(answer, sql);
    co_return answer;
  }
  if (receipt.error().code == ErrorCode::idempotency_key_reused)
    co_return fail(already_committed());
  if (!may_be_too_large_to_keep(receipt.error())) co_return fail(receipt);
  // A transaction in steps commits under the same key, and stores no results.
  begin(TransactionKind::immediate);
  Result<LibsqlAnswer> answer = co_await run(std::move(statement));
  if (answer) {
    const Result<LibsqlAnswer> committed = co_await commit();
    if (!committed) answer = fail(committed);
  }
  end();
  co_return answer;
}

void LibsqlStream::note_index(std::uint64_t index) {
  index_ = std::max(index_.value_or(0), index);
}

awaitable<Result<LibsqlAnswer>> LibsqlStream::describe(Statement statement) {
  const SqlScan scan = read_sql(statement.sql);
  if (is_control(scan)) co_return LibsqlAnswer{};
  if (const auto use = stream_pragma_of(scan, access_.dialect))
    co_return use->value ? LibsqlAnswer{} : use_pragma(*use);
  if (connection_setting(scan) != nullptr) co_return LibsqlAnswer{.columns = {"value"}};
  Result<LibsqlAnswer> answer = co_await read(statement, 0);
  // A reader cannot even compile some definitions and settings. If they are forbidden in a
  // transaction too, running them says so.
  const bool has_no_rows = !is_query(scan) || scan.verb == "PRAGMA";
  if (!answer && answer.error().code == ErrorCode::forbidden_sql && has_no_rows)
    co_return LibsqlAnswer{};
  const bool may_be_new = !answer && answer.error().code == ErrorCode::sql_error;
  const bool may_try = is_in_transaction_ && access_.dialect == SqlDialect::sqlite;
  if (!may_be_new || !may_try || transaction_.size() == 0) co_return answer;
  // It may be about a table that only the transaction has.
  Result<WriteReceipt> receipt = co_await transaction_.preview(std::move(statement));
  if (receipt) co_return take_answer(*receipt);
  if (receipt.error().code != ErrorCode::constraint_failed) co_return answer;
  co_return LibsqlAnswer{};
}

awaitable<Result<LibsqlAnswer>> LibsqlStream::read(const Statement& statement,
                                                   std::size_t max_rows) {
  Result<QueryResponse> response =
      co_await query_database(access_,
                              {.sql = statement.sql,
                               .parameters = statement.parameters,
                               .max_rows = max_rows,
                               .max_bytes = max_rows == 0 ? 0 : *access_.limits.result_bytes},
                              {.deadline = deadline_, .context = request_.context});
  if (!response) co_return fail(response);
  QueryResult& result = response->result;
  note_index(result.index);
  if (result.truncated && max_rows != 0) {
    co_return fail(
        ErrorCode::result_too_large,
        "The result has more than " + std::to_string(access_.limits.result_rows) + " rows.");
  }
  co_return LibsqlAnswer{.columns = std::move(result.columns),
                         .types = std::move(result.types),
                         .rows = std::move(result.rows),
                         .memory = std::move(result.memory)};
}

awaitable<Result<WriteReceipt>> LibsqlStream::write(std::vector<Statement> statements) {
  Transaction transaction{.checks_references_at_end = transaction_.checks_references_at_end,
                          .keeps_orphans = transaction_.keeps_orphans};
  transaction.statements = std::move(statements);
  if (const std::optional<std::string> id = keyed_.transaction_id())
    give_key(transaction, commit_key(*id), access_.limits);
  Result<WriteReceipt> receipt =
      co_await write_transaction(access_.database, std::move(transaction),
                                 {.deadline = deadline_, .context = request_.context});
  if (receipt) note_index(receipt->index);
  co_return receipt;
}

// The transaction goes on after a failure, which it has seen.
awaitable<Result<LibsqlAnswer>> LibsqlStream::try_next(Statement statement) {
  Result<WriteReceipt> receipt = co_await transaction_.run({statement});
  if (receipt) {
    note_index(receipt->index);
    LibsqlAnswer answer = take_answer(*receipt);
    note_write(answer, statement.sql);
    co_return answer;
  }
  const Error& error = receipt.error();
  note_break(error);
  // An earlier statement fails like that only if its failure ends the whole transaction.
  if (!error.statement && error.code == ErrorCode::constraint_failed) broken_ = Broken::by_error;
  co_return broken_ == Broken::by_error ? std::unexpected(refusal()) : fail(receipt);
}

// Notes whether the transaction can go on after this error.
void LibsqlStream::note_break(const Error& error) {
  if (error.statement) return;
  if (error.code == ErrorCode::version_conflict) broken_ = Broken::by_others;
  if (error.code == ErrorCode::idempotency_key_reused) broken_ = Broken::by_commit;
}

awaitable<Result<LibsqlAnswer>> LibsqlStream::commit() {
  if (transaction_.size() != 0 && !transaction_.is_reading() && broken_ != Broken::by_commit) {
    const Result<WriteReceipt> receipt = co_await transaction_.commit();
    if (!receipt) {
      has_failed_commit_ = keyed_.has_key();
      transaction_.is_rolled_back() ? end() : note_break(receipt.error());
      co_return fail(receipt);
    }
    note_index(receipt->index);
  }
  end();
  co_return LibsqlAnswer{};
}

awaitable<Result<LibsqlAnswer>> LibsqlStream::roll_back() {
  Result<void> done = fail(refusal());
  if (broken_ != Broken::by_doubt) done = co_await transaction_.roll_back();
  const bool is_committed = !done && done.error().code == ErrorCode::idempotency_key_reused;
  if (done || is_committed || broken_ == Broken::by_doubt) end();
  if (is_committed)
    co_return fail(ErrorCode::sql_error, "cannot rollback - the transaction is committed");
  if (!done) co_return fail(done);
  co_return LibsqlAnswer{};
}

}  // namespace quorate
