// Who sends the requests of a libSQL client's WebSocket. Each request that runs SQL is admitted and
// noted like a POST to /v3/pipeline with the headers of the handshake and the token of the latest
// `hello`. Runs on the connection's strand.
#pragma once

#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "server/access/authenticator.hpp"
#include "server/http/application.hpp"

namespace quorate {

class SocketLogin {
 public:
  // All must outlive it.
  SocketLogin(Authenticator& authenticator, const Application& application,
              const HttpRequest& handshake)
      : authenticator_(authenticator), application_(application), handshake_(handshake) {}

  // Without a token, the handshake's Authorization header or certificate counts. A later `hello`
  // must be of the same user. Errors: not_permitted, overloaded.
  boost::asio::awaitable<Result<void>> hello(const std::string* token);
  bool has_said_hello() const { return model_.has_value(); }

  // Makes `request` the next one, and admits it. Errors: not_permitted, overloaded.
  boost::asio::awaitable<Result<void>> admit(HttpRequest& request);
  // For a request that goes on with one that was admitted. Errors: not_permitted, overloaded.
  boost::asio::awaitable<Result<void>> check_again(const HttpRequest& admitted);
  // For metrics, logs and traces, once an admitted request has its response. The bytes of
  // all responses count when the socket ends.
  void note(const HttpRequest& request, std::chrono::steady_clock::time_point began) const;

  // Interrupts the requests in progress, because the client has left.
  void abandon() { *is_abandoned_ = true; }
  bool is_abandoned() const { return *is_abandoned_; }

 private:
  Authenticator& authenticator_;
  const Application& application_;
  const HttpRequest& handshake_;
  // What each request is a copy of.
  std::optional<HttpRequest> model_;
  std::string user_;
  const std::shared_ptr<std::atomic<bool>> is_abandoned_ =
      std::make_shared<std::atomic<bool>>(false);
};

}  // namespace quorate
