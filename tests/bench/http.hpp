// The minimum of HTTP/1.1 that a load generator needs: requests stored as bytes, and responses with
// a Content-Length. Costs a small fraction of what the server spends on the same request. One
// thread.
#pragma once

#include <boost/asio/ip/tcp.hpp>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "server/tls/tls_stream.hpp"
#include "tests/bench/connection.hpp"

namespace quorate::bench {

// Placeholder for a number in a PreparedRequest. Numbers that change between requests always have
// this many digits, so the length of a request never changes.
inline constexpr std::string_view kNumber = "################";
inline constexpr std::size_t kNumberDigits = kNumber.size();
inline constexpr std::uint64_t kSmallestNumber = 1'000'000'000'000'000;

// A request whose numbers are replaced in place. Each kNumber in path and body is a placeholder.
class PreparedRequest {
 public:
  PreparedRequest(std::string_view method, std::string_view path, std::string_view body,
                  std::string_view token = {});

  // Precondition: the request has more than `place` placeholders, and `number` has 16 digits.
  void set(std::size_t place, std::uint64_t number);
  // Precondition: the request has more than `place` placeholders, and `text` has 16 bytes. `text`
  // is a number in another encoding, or a part of one.
  void set(std::size_t place, std::string_view text);
  std::string_view bytes() const { return bytes_; }

 private:
  std::string bytes_;
  std::vector<std::size_t> places_;
};

struct ResponseHead {
  int status = 0;
  // Length of the head, including the empty line at its end.
  std::size_t head_bytes = 0;
  std::size_t body_bytes = 0;
  bool keep_alive = true;
};

// Returns nullopt while the head is incomplete. Throws std::runtime_error if it is not HTTP/1.1 or
// has no Content-Length.
std::optional<ResponseHead> parse_head(std::string_view bytes);

class HttpConnection : public Connection {
 public:
  // With TLS, it trusts any certificate.
  HttpConnection(const boost::asio::any_io_executor& executor, std::uint16_t port,
                 bool has_tls = false)
      : socket_(executor), port_(port), has_tls_(has_tls) {}

  boost::asio::awaitable<void> connect() override;
  boost::asio::awaitable<Response> exchange(std::string_view request) override;
  void close() override;
  bool is_open() const override { return socket_.is_open(); }

 protected:
  boost::asio::ip::tcp::socket& socket() { return socket_; }

 private:
  boost::asio::ip::tcp::socket socket_;
  std::uint16_t port_;
  bool has_tls_;
  std::unique_ptr<TlsStream<boost::asio::ip::tcp::socket>> tls_;
  std::string buffer_;
};

struct OwnedResponse {
  int status = 0;
  std::string body;
};

// Sends one request on its own connection. Blocks. Throws if the server cannot be reached.
OwnedResponse call(std::uint16_t port, const PreparedRequest& request, bool has_tls = false);

// Like call(), but returns the parsed response. Also throws if the status is not 2xx or the body is
// not JSON. With a token, it uses TLS.
nlohmann::json call_json(std::uint16_t port, std::string_view method, std::string_view path,
                         std::string_view body = {}, std::string_view token = {});

}  // namespace quorate::bench
