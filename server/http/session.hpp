// An HTTP connection: reads requests and responds to them one after the other.
#pragma once

#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <memory>

#include "server/http/client_connection.hpp"
#include "server/http/request_reader.hpp"
#include "server/http/response_writer.hpp"

namespace quorate {

// Runs on its socket's strand. Members are for that strand only unless noted otherwise.
class Session : public std::enable_shared_from_this<Session> {
 public:
  // `seat` is that of the socket's executor.
  Session(ConnectionSocket socket, std::shared_ptr<FairLoop::Seat> seat, SessionContext& context);

  // Serves requests until the connection ends. If `is_refused`, only sends a 503 response. Never
  // throws.
  boost::asio::awaitable<void> serve(bool is_refused);

  // Closes the connection now if no request has begun, otherwise after the current one. Set
  // SessionContext::stopping first. Thread-safe.
  void finish_soon();
  // Closes the connection immediately. Thread-safe.
  void abort();

  // Only its thread-safe members are for others.
  const ClientConnection& connection() const { return *connection_; }
  // Says whether the connection is one of those above the server's limit. Thread-safe.
  void set_extra(bool is_extra) { is_extra_ = is_extra; }

 private:
  boost::asio::awaitable<void> serve_requests();
  boost::asio::awaitable<void> refuse();
  HttpResponse too_many_connections();
  bool may_serve_as_extra();

  SessionContext& context_;
  HttpRequest request_;
  const std::shared_ptr<ClientConnection> connection_;
  RequestReader reader_{*connection_, request_};
  ResponseWriter writer_{*connection_, reader_, request_};
  std::atomic<bool> is_extra_ = false;
};

}  // namespace quorate
