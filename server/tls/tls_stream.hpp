// TLS on a socket that does not block. OpenSSL writes to the socket itself, and reads from it until
// the handshake is done; this class waits until it can. Runs on the socket's strand.
#pragma once

#include <openssl/err.h>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/buffer.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "server/tls/received_bytes.hpp"
#include "server/tls/tls_context.hpp"

namespace quorate {

// Has an operation return its error beside its result.
inline constexpr auto kNoThrow = boost::asio::as_tuple(boost::asio::use_awaitable);

// What a handshake fails with if the other side has changed its mind.
inline constexpr std::string_view kClosedEarly = "unexpected eof while reading";

template <typename Socket>
class TlsStream {
 public:
  using Outcome = std::tuple<boost::system::error_code, std::size_t>;

  // The socket must outlive the stream.
  TlsStream(Socket& socket, SslPtr connection)
      : socket_(socket), connection_(std::move(connection)) {}

  // Returns an empty text, or why the other side cannot be talked to.
  boost::asio::awaitable<std::string> accept() { return shake_hands(SSL_accept); }
  boost::asio::awaitable<std::string> connect() { return shake_hands(SSL_connect); }

  // Reads what there is, at least a byte. At the end, the error is `eof`.
  boost::asio::awaitable<Outcome> read_some(boost::asio::mutable_buffer buffer) {
    while (true) {
      if (has_pending()) {
        std::size_t size = 0;
        const auto code = try_once(
            [&] { return SSL_read_ex(connection_.get(), buffer.data(), buffer.size(), &size); });
        if (code != boost::asio::error::would_block) co_return Outcome(code, size);
      }
      if (const auto failed = co_await receive()) co_return Outcome(failed, 0);
    }
  }

  // Writes as much as the socket takes at once. The error is `would_block` if that is nothing.
  std::size_t write_some(boost::asio::const_buffer buffer, boost::system::error_code& code) {
    std::size_t size = 0;
    code = {};
    if (buffer.size() != 0)
      code = try_once(
          [&] { return SSL_write_ex(connection_.get(), buffer.data(), buffer.size(), &size); });
    return size;
  }

  boost::asio::awaitable<Outcome> async_write_some(boost::asio::const_buffer buffer) {
    while (true) {
      boost::system::error_code code;
      const std::size_t size = write_some(buffer, code);
      if (code != boost::asio::error::would_block) co_return Outcome(code, size);
      if (const auto failed = co_await wait()) co_return Outcome(failed, 0);
    }
  }

  // Whether bytes have arrived that were not read yet.
  bool has_pending() const {
    return !received_.is_empty() || SSL_has_pending(connection_.get()) == 1;
  }

  // Tells the other side that nothing more will come. Does not wait.
  void close() {
    if (SSL_is_init_finished(connection_.get()) == 1) SSL_shutdown(connection_.get());
    tls_error();
  }

  SSL* connection() const { return connection_.get(); }

 private:
  template <typename Step>
  boost::system::error_code try_once(Step step) {
    // What an earlier call has left would be taken for this one's error.
    if (ERR_peek_error() != 0) ERR_clear_error();
    const int result = step();
    if (result == 1) return {};
    switch (SSL_get_error(connection_.get(), result)) {
      case SSL_ERROR_WANT_READ: wants_ = Socket::wait_read; return boost::asio::error::would_block;
      case SSL_ERROR_WANT_WRITE:
        wants_ = Socket::wait_write;
        return boost::asio::error::would_block;
      case SSL_ERROR_ZERO_RETURN: return boost::asio::error::eof;
      default: return boost::asio::error::connection_reset;
    }
  }

  boost::asio::awaitable<boost::system::error_code> receive() {
    const std::span<char> room = received_.room();
    const auto [code, size] =
        co_await socket_.async_read_some(boost::asio::buffer(room.data(), room.size()),
                                         boost::asio::as_tuple(boost::asio::use_awaitable));
    received_.add(size);
    // TLS says when a side has sent everything.
    if (code == boost::asio::error::eof) co_return boost::asio::error::connection_reset;
    co_return code;
  }

  boost::asio::awaitable<boost::system::error_code> wait() {
    const auto [code] =
        co_await socket_.async_wait(wants_, boost::asio::as_tuple(boost::asio::use_awaitable));
    co_return code;
  }

  boost::asio::awaitable<std::string> shake_hands(int (*step)(SSL*)) {
    while (true) {
      const auto code = try_once([&] { return step(connection_.get()); });
      if (!code) {
        received_.attach_to(connection_.get());
        co_return "";
      }
      if (code != boost::asio::error::would_block) co_return handshake_error(connection());
      if (const auto failed = co_await wait()) co_return failed.message();
    }
  }

  Socket& socket_;
  ReceivedBytes received_;
  const SslPtr connection_;
  typename Socket::wait_type wants_ = Socket::wait_read;
};

}  // namespace quorate
