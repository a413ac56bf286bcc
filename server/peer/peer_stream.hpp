// A connection to another process, with or without TLS. Runs on the endpoint's thread.
#pragma once

#include <boost/asio/ip/tcp.hpp>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "server/peer/peer_options.hpp"
#include "server/tls/tls_stream.hpp"

namespace quorate {

class PeerStream {
 public:
  using Socket = boost::asio::ip::tcp::socket;
  using Outcome = TlsStream<Socket>::Outcome;
  template <typename T>
  using Awaitable = boost::asio::awaitable<T>;

  explicit PeerStream(Socket socket) : socket_(std::make_unique<Socket>(std::move(socket))) {}

  Socket& socket() { return *socket_; }
  const Socket& socket() const { return *socket_; }
  bool has_tls() const { return tls_ != nullptr; }
  // Who the other side is according to its certificate; empty without TLS.
  const PeerCertificate& certificate() const { return certificate_; }

  // Begin TLS, if `tls` is not null. Return an empty text, or why that failed.
  Awaitable<std::string> accept(TlsContext* tls) { return begin(tls, true); }
  Awaitable<std::string> connect(TlsContext* tls) { return begin(tls, false); }

  Awaitable<Outcome> read_some(boost::asio::mutable_buffer buffer) {
    if (tls_) co_return co_await tls_->read_some(buffer);
    co_return co_await socket_->async_read_some(buffer,
                                                boost::asio::as_tuple(boost::asio::use_awaitable));
  }
  // Writes some of the buffers, none of which may be empty.
  Awaitable<Outcome> write_some(std::span<boost::asio::const_buffer> buffers) {
    if (tls_) co_return co_await tls_->async_write_some(buffers.front());
    co_return co_await socket_->async_write_some(buffers,
                                                 boost::asio::as_tuple(boost::asio::use_awaitable));
  }
  // Writes all of it.
  Awaitable<boost::system::error_code> write(std::string_view bytes) {
    boost::asio::const_buffer rest(bytes.data(), bytes.size());
    while (rest.size() != 0) {
      const auto [code, size] = co_await write_some(std::span(&rest, 1));
      if (code) co_return code;
      rest += size;
    }
    co_return boost::system::error_code();
  }

 private:
  Awaitable<std::string> begin(TlsContext* tls, bool accepts) {
    if (tls == nullptr) co_return "";
    boost::system::error_code code;
    socket_->non_blocking(true, code);
    tls_ = std::make_unique<TlsStream<Socket>>(*socket_, tls->connection(socket_->native_handle()));
    std::string failure = co_await (accepts ? tls_->accept() : tls_->connect());
    if (!failure.empty()) co_return failure;
    certificate_ = {.node = certified_name(tls_->connection()),
                    .key = certified_key(tls_->connection()),
                    .begin_s = certificate_begin_s(tls_->connection())};
    if (!is_server_certificate(tls_->connection()))
      failure = "the certificate of " + certificate_.node + " is for a user, not for a node";
    co_return failure;
  }

  // On the heap, because the TLS stream refers to it.
  std::unique_ptr<Socket> socket_;
  std::unique_ptr<TlsStream<Socket>> tls_;
  PeerCertificate certificate_;
};

}  // namespace quorate
