#include "server/libsql/stream_session.hpp"

#include <algorithm>
#include <iterator>

#include "base/util/quoting.hpp"
#include "core/data/commit_key.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/idempotency_header.hpp"
#include "server/api/transactions/state_token.hpp"
#include "server/api/transactions/transaction_reads.hpp"

namespace quorate {

using boost::asio::awaitable;

namespace {

constexpr std::uint8_t kBatonVersion = 5;

}  // namespace

LibsqlAnswer take_answer(WriteReceipt& receipt) {
  LibsqlAnswer answer = to_libsql_answer(std::move(receipt.result.statements.back()));
  answer.memory = std::move(receipt.result.memory);
  return answer;
}

Result<void> StreamSession::use_key() {
  Result<KeyedRequest> keyed = KeyedRequest::of(request_);
  if (!keyed) return fail(keyed);
  keyed_ = std::move(*keyed);
  if (keyed_.has_key()) transaction_.expect_retries();
  return {};
}

Result<std::string> StreamSession::baton() const {
  has_baton_ = true;
  Encoder out;
  out.put(kBatonVersion);
  transaction_.put(out);
  state_.put(out);
  return to_token(access_, request_, out.take());
}

Result<void> StreamSession::resume(std::string_view baton) {
  const Result<std::string> state = from_token(access_, request_, baton);
  if (!state) return fail(state);
  has_baton_ = true;
  Decoder in(*state);
  const auto version = in.get<std::uint8_t>();
  if (auto known = transaction_.get(in); !known && !in.failed()) return known;
  state_.get(in);
  if (state_.savepoints.size() != transaction_.savepoints()) in.refuse();
  note_orphans();
  if (in.failed() || !in.at_end() || version != kBatonVersion)
    return fail(ErrorCode::malformed_request, "The baton is none of this service.");
  return {};
}

void StreamSession::note_index(std::uint64_t index) {
  index_ = std::max(index_.value_or(0), index);
}

awaitable<Result<LibsqlAnswer>> StreamSession::read(const Statement& statement,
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

awaitable<Result<WriteReceipt>> StreamSession::read_together(std::vector<Statement> statements) {
  return quorate::read_together(access_, request_, std::move(statements), deadline_);
}

awaitable<Result<WriteReceipt>> StreamSession::write(std::vector<Statement> statements) {
  Transaction transaction{.checks_references_at_end = transaction_.checks_references_at_end,
                          .keeps_orphans = transaction_.keeps_orphans};
  transaction.statements = state_.pragmas.before(statements);
  const std::size_t added = transaction.statements.size();
  std::ranges::move(statements, std::back_inserter(transaction.statements));
  if (const std::optional<std::string> id = keyed_.transaction_id())
    give_key(transaction, commit_key(*id), access_.limits);
  Result<WriteReceipt> receipt =
      co_await write_transaction(access_.database, std::move(transaction),
                                 {.deadline = deadline_, .context = request_.context});
  if (receipt) {
    note_index(receipt->index);
    std::vector<StatementResult>& results = receipt->result.statements;
    results.erase(results.begin(),
                  results.begin() + static_cast<std::ptrdiff_t>(std::min(added, results.size())));
  } else if (std::optional<std::size_t>& failed = receipt.error().statement) {
    *failed -= std::min(added, *failed);
  }
  co_return receipt;
}

void StreamSession::begin(TransactionKind kind) {
  end();
  transaction_.begin(kind, keyed_.transaction_id());
  state_.is_read_only = kind == TransactionKind::read_only;
  state_.is_in_transaction = true;
}

void StreamSession::end() {
  state_.end_transaction();
  transaction_.begin();
  note_orphans();
}

// SQLite ignores foreign_keys within a transaction. Tools that send OFF there count on its default,
// which is off, so here it holds until the transaction ends or sends ON.
LibsqlAnswer StreamSession::use_pragma(const PragmaUse& use) {
  const bool is_about_keys = use.pragma == StreamPragma::foreign_keys;
  const bool is_off_for_stream = is_about_keys && transaction_.checks_references_at_end;
  if (!use.value) {
    const bool is_on = !is_off_for_stream && state_.pragmas.is_on(use.pragma);
    return {.columns = {std::string(use.name)}, .rows = {{std::int64_t{is_on ? 1 : 0}}}};
  }
  if (is_about_keys && !state_.is_in_transaction) {
    transaction_.checks_references_at_end = !*use.value;
  } else if (!is_off_for_stream && access_.dialect == SqlDialect::sqlite) {
    state_.pragmas.set(use.pragma, *use.value);
  }
  note_orphans();
  return {};
}

void StreamSession::note_orphans() {
  transaction_.keeps_orphans =
      transaction_.checks_references_at_end || state_.pragmas.has_sent_foreign_keys();
}

awaitable<Result<void>> StreamSession::send_pragmas() {
  std::vector<Statement> unsent = state_.pragmas.unsent();
  if (unsent.empty()) co_return Result<void>();
  const Result<WriteReceipt> receipt = co_await transaction_.attempt(std::move(unsent));
  if (!receipt) {
    state_.note_break(receipt.error());
    co_return fail(receipt);
  }
  state_.pragmas.note_sent();
  note_orphans();
  co_return Result<void>();
}

// The transaction goes on after a failure, which it has seen.
awaitable<Result<LibsqlAnswer>> StreamSession::try_next(Statement statement) {
  Result<WriteReceipt> receipt = co_await transaction_.run({statement});
  if (receipt) {
    note_index(receipt->index);
    LibsqlAnswer answer = take_answer(*receipt);
    state_.note_write(answer, statement.sql, access_.dialect);
    co_return answer;
  }
  const Error& error = receipt.error();
  state_.note_break(error);
  // An earlier statement fails like that only if its failure ends the whole transaction.
  if (!error.statement && error.code == ErrorCode::constraint_failed)
    state_.broken = Broken::by_error;
  co_return state_.broken == Broken::by_error ? std::unexpected(state_.refusal()) : fail(receipt);
}

awaitable<Result<LibsqlAnswer>> StreamSession::change_savepoints(const SqlScan& scan) {
  if (scan.words.front() == "SAVEPOINT") {
    if (!state_.is_in_transaction) {
      begin(TransactionKind::deferred);
      state_.is_savepoint = true;
    }
    state_.savepoints.push_back(unquoted(scan.words.back()));
    transaction_.add_savepoint();
    co_return LibsqlAnswer{};
  }
  const std::optional<std::size_t> depth = state_.find_savepoint(scan);
  if (!depth)
    co_return fail(ErrorCode::sql_error, "no such savepoint: " + unquoted(scan.words.back()));
  // An error here would hide the one that the client is handling. The next statement gets it.
  if (state_.broken != Broken::no) co_return LibsqlAnswer{};
  Result<void> done;
  if (scan.words.front() == "RELEASE") {
    done = co_await transaction_.release(*depth);
  } else {
    done = co_await transaction_.roll_back_to(*depth);
    state_.pragmas.note_rollback();
    // What the client wants undone must not be committed.
    if (!done) state_.broken = Broken::by_others;
  }
  state_.savepoints.resize(transaction_.savepoints());
  if (done) co_return LibsqlAnswer{};
  state_.note_break(done.error());
  co_return fail(done);
}

awaitable<Result<LibsqlAnswer>> StreamSession::commit() {
  if (transaction_.size() != 0 && !transaction_.is_reading() &&
      state_.broken != Broken::by_commit) {
    const Result<WriteReceipt> receipt = co_await transaction_.commit();
    if (!receipt) {
      state_.has_failed_commit = keyed_.has_key();
      transaction_.is_rolled_back() ? end() : state_.note_break(receipt.error());
      co_return fail(receipt);
    }
    note_index(receipt->index);
  }
  end();
  co_return LibsqlAnswer{};
}

awaitable<Result<LibsqlAnswer>> StreamSession::roll_back() {
  Result<void> done = fail(state_.refusal());
  if (state_.broken != Broken::by_doubt) done = co_await transaction_.roll_back();
  const bool is_committed = !done && done.error().code == ErrorCode::idempotency_key_reused;
  if (done || is_committed || state_.broken == Broken::by_doubt) end();
  if (is_committed)
    co_return fail(ErrorCode::sql_error, "cannot rollback - the transaction is committed");
  if (!done) co_return fail(done);
  co_return LibsqlAnswer{};
}

}  // namespace quorate
