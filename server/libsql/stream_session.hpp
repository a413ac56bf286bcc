// Sends the reads, writes and transactions of a libSQL stream to the database, for one request, and
// keeps the stream's state true. Runs on the connection's strand.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "server/api/database_access.hpp"
#include "server/api/interactive_transactions.hpp"
#include "server/api/transactions/keyed_request.hpp"
#include "server/api/transactions/open_transaction.hpp"
#include "server/http/http_message.hpp"
#include "server/libsql/stream_state.hpp"

namespace quorate {

class StreamSession {
 public:
  // All must outlive it.
  StreamSession(const DatabaseAccess& access, InteractiveTransactions& transactions,
                const HttpRequest& request, Deadline deadline)
      : access_(access),
        request_(request),
        deadline_(deadline),
        transaction_(access, transactions, request, deadline) {}

  // A stream for which its client has no baton is closed, unless a retry is to continue it.
  ~StreamSession() {
    if (!has_baton_ && !keyed_.interruption()) end();
  }
  StreamSession(const StreamSession&) = delete;
  StreamSession& operator=(const StreamSession&) = delete;

  // Makes a retry of the request safe, if it has an Idempotency-Key. Not for the messages of a
  // WebSocket, which all have the headers of its handshake. Error: malformed_request.
  Result<void> use_key();
  KeyedRequest& keyed() { return keyed_; }

  // Takes up the state in a baton. Error: malformed_request, if it is none or too old.
  Result<void> resume(std::string_view baton);
  Result<std::string> baton() const;

  // --- outside of a transaction ---
  boost::asio::awaitable<Result<LibsqlAnswer>> read(const Statement& statement,
                                                    std::size_t max_rows);
  // These run the statements as one transaction.
  boost::asio::awaitable<Result<WriteReceipt>> read_together(std::vector<Statement> statements);
  boost::asio::awaitable<Result<WriteReceipt>> write(std::vector<Statement> statements);
  // Whether a write may have failed only because its results cannot be stored under its key.
  bool may_be_too_large_to_keep(const Error& error) const {
    return keyed_.has_key() && error.code == ErrorCode::result_too_large;
  }

  // --- the open transaction ---
  void begin(TransactionKind kind);
  // Must precede each write.
  boost::asio::awaitable<Result<void>> send_pragmas();
  boost::asio::awaitable<Result<LibsqlAnswer>> try_next(Statement statement);
  boost::asio::awaitable<Result<LibsqlAnswer>> change_savepoints(const SqlScan& scan);
  boost::asio::awaitable<Result<LibsqlAnswer>> commit();
  boost::asio::awaitable<Result<LibsqlAnswer>> roll_back();
  // Forgets it, and releases its write lock.
  void end();

  LibsqlAnswer use_pragma(const PragmaUse& use);
  SqlScan read_sql(std::string_view text) const { return scan_sql(text, access_.dialect); }
  bool is_late() const { return std::chrono::steady_clock::now() > deadline_; }
  void note_index(std::uint64_t index);
  // The latest that an answer of this request was based on; nullopt if there was none.
  std::optional<std::uint64_t> index() const { return index_; }
  const DatabaseAccess& access() const { return access_; }
  OpenTransaction& transaction() { return transaction_; }
  StreamState& state() { return state_; }

 private:
  using Broken = StreamState::Broken;

  void note_orphans();

  const DatabaseAccess& access_;
  const HttpRequest& request_;
  const Deadline deadline_;
  KeyedRequest keyed_;
  std::optional<std::uint64_t> index_;
  mutable bool has_baton_ = false;
  // Its setting for foreign keys holds for single statements, too.
  OpenTransaction transaction_;
  StreamState state_;
};

// Returns the answer of the last statement.
LibsqlAnswer take_answer(WriteReceipt& receipt);

}  // namespace quorate
