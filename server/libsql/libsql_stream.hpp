// What a libSQL client sees as its connection. It lives in no server: the client gets the state
// with each answer (as a "baton") and sends it with its next request.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/sql/session_counters.hpp"
#include "base/sql/sql_words.hpp"
#include "server/api/database_access.hpp"
#include "server/api/interactive_transactions.hpp"
#include "server/api/transactions/keyed_request.hpp"
#include "server/api/transactions/open_transaction.hpp"
#include "server/http/http_message.hpp"
#include "server/libsql/libsql_json.hpp"
#include "server/libsql/stream_pragmas.hpp"

namespace quorate {

class LibsqlStream {
 public:
  // All must outlive it.
  LibsqlStream(const DatabaseAccess& access, InteractiveTransactions& transactions,
               const HttpRequest& request, Deadline deadline)
      : access_(access),
        request_(request),
        deadline_(deadline),
        transaction_(access, transactions, request, deadline) {}

  // A stream for which its client has no baton is closed, unless a retry is to continue it.
  ~LibsqlStream() {
    if (!has_baton_ && !keyed_.interruption()) close();
  }
  LibsqlStream(const LibsqlStream&) = delete;
  LibsqlStream& operator=(const LibsqlStream&) = delete;

  // Makes a retry of the request safe, if it has an Idempotency-Key. Not for the messages of a
  // WebSocket, which all have the headers of its handshake. Error: malformed_request.
  Result<void> use_key();
  KeyedRequest& keyed() { return keyed_; }

  // Takes up the state in a baton. Error: malformed_request, if it is none or too old.
  Result<void> resume(std::string_view baton);
  Result<std::string> baton() const;

  // Runs one statement.
  boost::asio::awaitable<Result<LibsqlAnswer>> run(Statement statement);

  // Runs all that may run, and returns an answer for each step; nullopt for those skipped.
  using StepAnswers = std::vector<std::optional<Result<LibsqlAnswer>>>;
  boost::asio::awaitable<StepAnswers> run_steps(std::vector<LibsqlStep> steps);

  // Runs statement after statement, up to the first that fails. Those that stand together outside
  // of a transaction are one.
  boost::asio::awaitable<Result<void>> run_script(std::string_view script);

  // Returns the columns of a query and no rows. Error: forbidden_sql, if it writes.
  boost::asio::awaitable<Result<LibsqlAnswer>> describe(Statement statement);

  // An open transaction gives up its turn.
  void close() { end(); }

  bool is_autocommit() const { return !is_in_transaction_; }
  // Of the latest commit in this request; nullopt if there was none.
  std::optional<std::uint64_t> index() const { return index_; }
  StoredSql& stored_sql() { return stored_; }

 private:
  boost::asio::awaitable<Result<LibsqlAnswer>> run_with_counters(Statement statement,
                                                                 const SqlScan& scan);
  boost::asio::awaitable<Result<LibsqlAnswer>> run_alone(Statement statement, const SqlScan& scan);
  boost::asio::awaitable<Result<LibsqlAnswer>> write_alone(Statement statement);
  boost::asio::awaitable<Result<LibsqlAnswer>> read(const Statement& statement,
                                                    std::size_t max_rows);
  boost::asio::awaitable<Result<LibsqlAnswer>> try_next(Statement statement);
  boost::asio::awaitable<Result<LibsqlAnswer>> commit();
  boost::asio::awaitable<Result<LibsqlAnswer>> roll_back();
  boost::asio::awaitable<Result<WriteReceipt>> write(std::vector<Statement> statements);
  // Whether a write may have failed only because its results cannot be stored under its key.
  bool may_be_too_large_to_keep(const Error& error) const {
    return keyed_.has_key() && error.code == ErrorCode::result_too_large;
  }
  // Runs the steps from a BEGIN to its COMMIT as one transaction. Returns false if the next ones
  // have another form.
  boost::asio::awaitable<bool> run_whole(std::vector<LibsqlStep>& steps, StepAnswers& answers);
  boost::asio::awaitable<bool> run_together(const std::vector<LibsqlStep>& steps,
                                            StepAnswers& answers);
  void add_answers(const std::vector<LibsqlStep>& steps, WriteReceipt& receipt, bool writes,
                   StepAnswers& answers);
  std::optional<Result<LibsqlAnswer>> control(const SqlScan& scan);
  SqlScan read_sql(std::string_view text) const { return scan_sql(text, access_.dialect); }
  // Notes what last_insert_rowid() and changes() return.
  void note_write(LibsqlAnswer& answer, std::string_view sql);
  void note_index(std::uint64_t index);
  void note_break(const Error& error);
  Error refusal() const;
  LibsqlAnswer use_pragma(const PragmaUse& use);
  void note_orphans();
  // Must precede each write of the open transaction.
  boost::asio::awaitable<Result<void>> send_pragmas();
  boost::asio::awaitable<Result<WriteReceipt>> write_with_pragmas(
      std::vector<Statement> statements);
  boost::asio::awaitable<Result<LibsqlAnswer>> change_savepoints(const SqlScan& scan);
  std::optional<std::size_t> find_savepoint(const SqlScan& scan) const;
  void begin(TransactionKind kind);
  void end();

  const DatabaseAccess& access_;
  const HttpRequest& request_;
  const Deadline deadline_;
  KeyedRequest keyed_;

  // The latest that an answer was based on.
  std::optional<std::uint64_t> index_;
  mutable bool has_baton_ = false;
  // A COMMIT of this keyed request has failed, and its transaction is still open. If the request
  // went on to commit it, its retry would run the statements in between outside of any.
  bool has_failed_commit_ = false;

  // --- the state ---
  // Its setting for foreign keys holds for single statements, too.
  OpenTransaction transaction_;
  bool is_in_transaction_ = false;
  bool is_read_only_ = false;
  // It was begun by its first savepoint, and ends with it.
  bool is_savepoint_ = false;
  // Why the transaction cannot go on. by_commit: an earlier request has committed it. by_doubt: it
  // was sent whole, and nobody knows whether it is committed.
  enum class Broken : std::uint8_t { no, by_others, by_error, by_commit, by_doubt };
  Broken broken_ = Broken::no;
  // Their names, by depth.
  std::vector<std::string> savepoints_;
  StoredSql stored_;
  StreamPragmas pragmas_;
  SessionCounters counters_;
};

}  // namespace quorate
