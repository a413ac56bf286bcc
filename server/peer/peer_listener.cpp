#include "server/peer/peer_listener.hpp"

#include <spdlog/spdlog.h>

#include <array>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <utility>

#include "server/http/local_user.hpp"

namespace quorate {

namespace asio = boost::asio;
using asio::ip::tcp;

namespace {

constexpr int kBacklog = 128;
constexpr std::size_t kReadBytes = 4UL * 1024;
// Pause after a failed accept, which usually means that no file descriptors are left.
constexpr std::chrono::milliseconds kAcceptPause{100};

tcp::endpoint resolve(asio::io_context& io, const PeerOptions& options) {
  tcp::resolver resolver(io);
  return *resolver.resolve(options.host, std::to_string(options.port)).begin();
}

// Names a caller that has not introduced itself.
std::string host_of(const tcp::socket& socket) {
  boost::system::error_code code;
  const tcp::endpoint endpoint = socket.remote_endpoint(code);
  return code ? std::string("an unknown address") : endpoint.address().to_string();
}

// Without certificates, a port on loopback would give every user of the machine a copy of the data.
std::optional<PeerRefusal> check_local_user(const tcp::socket& socket, const tcp::endpoint& own) {
  boost::system::error_code ignored;
  if (!own.address().is_loopback() || is_from_own_user(socket.remote_endpoint(ignored), own))
    return std::nullopt;
  return PeerRefusal{.status = 403,
                     .code = "not_permitted",
                     .detail =
                         "Without certificates, a peer on loopback must run as root, or as "
                         "the system user of this node."};
}

}  // namespace

PeerListener::PeerListener(asio::io_context& io, PeerTable& peer_table, PeerDialer& dialer,
                           PendingSockets& sockets, LogLimiter& limiter, const PeerOptions& options)
    : io_(io),
      peer_table_(peer_table),
      dialer_(dialer),
      sockets_(sockets),
      limiter_(limiter),
      options_(options),
      acceptor_(io, resolve(io, options)),
      endpoint_(acceptor_.local_endpoint()) {
  acceptor_.listen(kBacklog);
}

void PeerListener::start() {
  asio::co_spawn(io_, accept_connections(), [](std::exception_ptr exception) {
    if (exception) std::rethrow_exception(exception);
  });
}

void PeerListener::stop() {
  is_stopping_ = true;
  boost::system::error_code ignored;
  acceptor_.close(ignored);
}

asio::awaitable<void> PeerListener::accept_connections() {
  asio::steady_timer pause(io_);
  while (!is_stopping_) {
    tcp::socket socket(io_);
    const auto [code] = co_await acceptor_.async_accept(socket, kNoThrow);
    if (!code) {
      // Over the limit, connections are closed without a response.
      if (sockets_.size() + peer_table_.unconfirmed() >= options_.limits.handshakes) continue;
      asio::co_spawn(io_, welcome(std::move(socket)), [](std::exception_ptr exception) {
        if (exception) std::rethrow_exception(exception);
      });
      continue;
    }
    if (is_stopping_) co_return;
    spdlog::warn("cannot accept a connection of a peer: {}", code.message());
    pause.expires_after(kAcceptPause);
    co_await pause.async_wait(kNoThrow);
  }
}

asio::awaitable<void> PeerListener::welcome(tcp::socket socket) {
  const std::string caller = host_of(socket);
  PendingSocket pending(sockets_, std::move(socket), options_.times.handshake);
  const std::string failure = co_await pending->accept(options_.tls.get());
  if (!failure.empty()) {
    if (failure != kClosedEarly && limiter_.allows("tls|" + caller))
      spdlog::warn("{} is refused as a peer: the TLS handshake failed: {}", caller, failure);
    co_return;
  }
  const ParsedIntroduction caller_says = co_await introduction(pending, caller);
  if (pending.is_over()) co_return;
  std::optional<PeerRefusal> refusal;
  if (!options_.tls) refusal = check_local_user(pending->socket(), endpoint_);
  if (!refusal && !caller_says) refusal = caller_says.error();
  if (!refusal) {
    PeerHello hello = caller_says->hello;
    hello.certificate = pending->certificate();
    refusal = check_certificate(hello.certificate.node, hello);
    if (!refusal) refusal = peer_table_.check(hello, false);
    // Both sides have dialed each other, and our connection takes precedence. Wait for its outcome,
    // so that this one does not have to be closed after it has started to carry messages.
    if (!refusal && peer_table_.self().node < hello.node) {
      co_await dialer_.settled(hello.node);
      if (pending.is_over()) co_return;
      refusal = peer_table_.check(hello, false);
    }
    if (!refusal) co_return peer_table_.add_accepted(std::move(*pending), hello);
  }
  if (refusal->code != kConnectedAlready &&
      limiter_.allows("refuse|" + caller + "|" + refusal->code)) {
    const std::string name =
        caller_says ? "node " + caller_says->hello.node + " from " + caller : caller;
    spdlog::warn("{} is refused as a peer: {} ({} {})", name, printable(refusal->detail),
                 refusal->status, refusal->code);
  }
  co_await refuse(pending, peer_refusal(*refusal));
}

asio::awaitable<ParsedIntroduction> PeerListener::introduction(PendingSocket& pending,
                                                               std::string caller) {
  std::string input;
  std::array<char, kReadBytes> part;
  while (true) {
    const auto [code, size] = co_await pending->read_some(asio::buffer(part));
    if (code) {
      if (pending.is_over() && !is_stopping_ && limiter_.allows("silent|" + caller)) {
        spdlog::warn("a connection from {} is closed: it did not introduce itself in time", caller);
      }
      pending.close();
      co_return std::unexpected(PeerRefusal{});
    }
    input.append(part.data(), size);
    std::optional<ParsedIntroduction> parsed = parse_peer_request(input);
    if (!parsed) continue;
    if (*parsed && (*parsed)->bytes < input.size()) {
      co_return std::unexpected(
          PeerRefusal{.status = 400,
                      .code = "malformed_request",
                      .detail = "Nothing may be sent before the handshake is complete."});
    }
    co_return std::move(*parsed);
  }
}

asio::awaitable<void> PeerListener::refuse(PendingSocket& pending, std::string answer) {
  boost::system::error_code code = co_await pending->write(answer);
  if (code) co_return;
  pending->socket().shutdown(tcp::socket::shutdown_send, code);
  // Drain what the caller still sends, within the handshake's time limit. With unread data, the
  // kernel would send a reset, which can destroy our response before the caller has read it.
  std::array<char, kReadBytes> part;
  while (!code) {
    const auto [read_code, size] = co_await pending->read_some(asio::buffer(part));
    code = read_code;
  }
}

}  // namespace quorate
