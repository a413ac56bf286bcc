// A stream on a libSQL client's WebSocket. It keeps the baton that a client would keep over HTTP.
// Runs on the connection's strand, one request at a time.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "server/api/served_database.hpp"
#include "server/libsql/libsql_cursor.hpp"
#include "server/libsql/libsql_response.hpp"
#include "server/libsql/socket_login.hpp"

namespace quorate {

struct SocketRequest {
  enum class Kind : std::uint8_t { run, open_cursor, fetch_cursor, close_cursor, close_stream };
  Kind kind = Kind::run;
  // Of `run`; the batch of `open_cursor`.
  LibsqlRequest work = {};
  // Of `fetch_cursor`.
  std::size_t max_entries = 0;
};

class SocketStream {
 public:
  // Both must outlive it.
  SocketStream(const ServedDatabase& served, SocketLogin& login) : served_(served), login_(login) {}

  // Appends what answer_libsql_request() does. The last request of every stream is `close_stream`.
  boost::asio::awaitable<Result<void>> answer(SocketRequest request, LibsqlOutput& out);

  // Whether the client is in the middle of a transaction or a cursor.
  bool is_unfinished() const { return is_in_transaction_ || cursor_.has_value(); }

 private:
  boost::asio::awaitable<Result<void>> run(SocketRequest request, LibsqlOutput& out);
  Result<void> keep_state(StreamSession& session);
  boost::asio::awaitable<Result<void>> fetch(std::size_t max_entries, LibsqlOutput& out);
  void close_cursor();
  void close();

  const ServedDatabase& served_;
  SocketLogin& login_;
  // The latest request that was admitted. It counts towards its user's limits while it runs, or
  // while its cursor is open.
  HttpRequest admitted_;
  // Empty before the first request.
  std::string baton_;
  MemoryShare baton_memory_;
  bool is_in_transaction_ = false;
  std::optional<LibsqlCursor> cursor_;
  // Why the stream was closed before the client asked for it.
  std::optional<Error> failure_;
};

}  // namespace quorate
