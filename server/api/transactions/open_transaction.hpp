// A transaction that a client sends in several requests. It lives in no server: the client gets its
// state with each answer and sends it with the next request, to whichever process.
//
// All its statements are run again with each request, on the leader, and undone. The commit runs
// them for good, but only if every statement still answers as it did. So nothing is locked between
// requests, and it does not matter who leads.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "core/data/transaction.hpp"
#include "core/wire/transaction_codec.hpp"
#include "server/api/services.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

class OpenTransaction {
 public:
  // All must outlive it.
  OpenTransaction(const Services& services, const HttpRequest& request, Deadline deadline)
      : services_(services), request_(request), deadline_(deadline) {}

  // Forgets all statements, and becomes another transaction.
  void begin();

  // Runs more statements, whose results the receipt has at its end. Error: version_conflict, if
  // others have changed what the transaction has seen; Error::statement counts from its first
  // statement.
  boost::asio::awaitable<Result<WriteReceipt>> run(std::vector<Statement> more);
  // Returns what the statement would answer now, and forgets it.
  boost::asio::awaitable<Result<WriteReceipt>> preview(Statement statement);
  // Commits it together with more statements. However often it is sent, it happens once.
  boost::asio::awaitable<Result<WriteReceipt>> commit(std::vector<Statement> more = {});

  // Makes sure that it is not committed, also if a commit was sent whose answer was lost. Error:
  // sql_error, if it is committed.
  boost::asio::awaitable<Result<void>> roll_back();

  // Adds a statement that has failed, as the client knows. It must fail again.
  void add_failed(Statement statement, const Error& error);
  void shorten(std::size_t size) { statements_.resize(size); }
  std::size_t size() const { return statements_.size(); }

  // See Transaction::checks_references_at_end.
  bool checks_references_at_end = false;

  void put(Encoder& out) const;
  // Error: malformed_request, if it began too long ago.
  Result<void> get(Decoder& in);

 private:
  boost::asio::awaitable<Result<WriteReceipt>> write(std::vector<Statement> more, bool is_last);
  boost::asio::awaitable<Result<WriteReceipt>> write(Transaction transaction);
  bool may_change_data() const;

  const Services& services_;
  const HttpRequest& request_;
  const Deadline deadline_;
  std::string id_;
  std::vector<Statement> statements_;
  // Its commit may have been sent.
  bool may_be_committed_ = false;
};

// Turns the state into text that a client can send back. Error: limit_exceeded.
Result<std::string> to_token(const std::string& state);
// Error: malformed_request, if the text is none of those.
Result<std::string> from_token(std::string_view token);

}  // namespace quorate
