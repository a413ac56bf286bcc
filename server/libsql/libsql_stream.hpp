// What a libSQL client sees as its connection. It lives in no server: the client gets the state
// with each answer (as a "baton") and sends it with its next request.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <optional>

#include "server/libsql/stream_session.hpp"

namespace quorate {

// Decides what each statement means for its session.
class LibsqlStream {
 public:
  // It must outlive this object.
  explicit LibsqlStream(StreamSession& session) : session_(session), state_(session.state()) {}

  boost::asio::awaitable<Result<LibsqlAnswer>> run(Statement statement);

  // Returns the columns of a query and no rows. Error: forbidden_sql, if it writes.
  boost::asio::awaitable<Result<LibsqlAnswer>> describe(Statement statement);

  bool is_autocommit() const { return !state_.is_in_transaction; }

 private:
  using Broken = StreamState::Broken;

  boost::asio::awaitable<Result<LibsqlAnswer>> run_with_counters(Statement statement,
                                                                 const SqlScan& scan);
  boost::asio::awaitable<Result<LibsqlAnswer>> run_alone(Statement statement, const SqlScan& scan);
  boost::asio::awaitable<Result<LibsqlAnswer>> write_alone(Statement statement);
  std::optional<Result<LibsqlAnswer>> control(const SqlScan& scan);

  StreamSession& session_;
  StreamState& state_;
};

}  // namespace quorate
