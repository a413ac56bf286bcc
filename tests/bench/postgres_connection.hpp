// A PostgreSQL connection that uses libpq's asynchronous functions, on the same io_context as all
// other connections.
#pragma once

#include <libpq-fe.h>

#include <boost/asio/posix/stream_descriptor.hpp>
#include <memory>
#include <string>
#include <vector>

#include "tests/bench/connection.hpp"

namespace quorate::bench {

// Runs prepared statements, one round trip each. A request has a line for each: its place among
// `statements`, and its parameters, with tabs between them. The response body joins the numbers of
// rows affected by commands, and all values of results. If a statement fails or finds no row, the
// status is 500 and the body is the server's error message.
class PostgresConnection : public Connection {
 public:
  PostgresConnection(const boost::asio::any_io_executor& executor, std::uint16_t port,
                     std::vector<std::string> statements);
  boost::asio::awaitable<void> connect() override;
  boost::asio::awaitable<Response> exchange(std::string_view request) override;
  void close() override;
  bool is_open() const override { return connection_ != nullptr; }

 private:
  struct Finish {
    void operator()(PGconn* connection) const { PQfinish(connection); }
  };
  struct Clear {
    void operator()(PGresult* result) const { PQclear(result); }
  };
  using Result = std::unique_ptr<PGresult, Clear>;

  boost::asio::awaitable<void> flush();
  boost::asio::awaitable<Result> receive();
  void send(std::string line);
  bool append_result(PGresult* result);
  void require(bool good);

  // Owned by libpq: always released, never closed here.
  boost::asio::posix::stream_descriptor socket_;
  std::string address_;
  std::vector<std::string> statements_;
  std::unique_ptr<PGconn, Finish> connection_;
  std::string body_;
};

}  // namespace quorate::bench
