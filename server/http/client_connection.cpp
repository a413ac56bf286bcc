#include "server/http/client_connection.hpp"

#include <poll.h>
#include <spdlog/spdlog.h>
#include <sys/socket.h>

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>

#include "server/http/client_network.hpp"
#include "server/http/local_user.hpp"

namespace quorate {

namespace asio = boost::asio;

namespace {

// Failed handshakes within this time are logged together.
constexpr std::chrono::minutes kFailureTime{1};
constexpr std::size_t kOutputReadBytes = 8UL * 1024;
// How long the rest of a request is discarded after an early response.
constexpr std::chrono::seconds kLingerTime{30};
// The client is expected to go on sending, or to close the connection, within this time.
constexpr std::chrono::seconds kLingerPause{2};
// How long a client may stop reading before more of its request is read.
constexpr std::chrono::milliseconds kReadAheadTime{20};
constexpr std::size_t kKeptBufferBytes = 64UL * 1024;
// How often to check whether a client is still connected while its request is being handled.
constexpr std::chrono::milliseconds kLookTime{1'000};
// Counts as the idle time of a client that has left, so that nobody has been idle for longer.
constexpr std::chrono::hours kGoneFor{1};

}  // namespace

ClientConnection::ClientConnection(ConnectionSocket socket, std::shared_ptr<FairLoop::Seat> seat,
                                   SessionContext& context, HttpRequest& request)
    : seat_(std::move(seat)),
      socket_(std::move(socket)),
      context_(context),
      timer_(socket_.get_executor()) {
  boost::system::error_code ignored;
  socket_.non_blocking(true, ignored);
  socket_.set_option(asio::ip::tcp::no_delay(true), ignored);
  const asio::ip::tcp::endpoint client = socket_.remote_endpoint(ignored);
  const asio::ip::tcp::endpoint server = socket_.local_endpoint(ignored);
  request.peer = client.address().to_string();
  request.is_of_own_user = server.address().is_loopback() && is_from_own_user(client, server);
  request.tenant = &seat_->tenant;
  network_ = network_of(request.peer);
}

asio::awaitable<bool> ClientConnection::begin_tls(HttpRequest& request) {
  enter(Phase::header);
  const auto [code] = co_await socket_.async_wait(ConnectionSocket::wait_read, kNoThrow);
  if (code) co_return false;
  constexpr char kHandshake = 22;
  char first = kHandshake;
  [[maybe_unused]] const ssize_t seen = ::recv(socket_.native_handle(), &first, 1, MSG_PEEK);
  if (first != kHandshake) {
    co_await refuse_plain_http();
    co_return false;
  }
  tls_.emplace(socket_, context_.tls->connection(socket_.native_handle()));
  const std::string failure = co_await tls_->accept();
  if (!failure.empty()) {
    if (const unsigned times = context_.failures.note(network_, kFailureTime)) {
      spdlog::info("no connection with {}: the TLS handshake failed{}: {}", request.peer,
                   times == 1 ? "" : " (" + std::to_string(times) + " times within a minute)",
                   failure);
    }
    co_return false;
  }
  request.certificate = certified_name(tls_->connection());
  request.certificate_expires_s = certificate_end_s(tls_->connection());
  co_return true;
}

asio::awaitable<void> ClientConnection::refuse_plain_http() {
  constexpr std::string_view kAnswer =
      "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nContent-Length: 55\r\nConnection: "
      "close\r\n\r\nThis server speaks HTTPS: start the URL with https://.\n";
  const auto [code, size] = co_await asio::async_write(socket_, asio::buffer(kAnswer), kNoThrow);
  if (!code) co_await linger();
}

asio::awaitable<void> ClientConnection::linger() {
  timed_out_ = false;
  is_in_request_ = false;
  idle_since_ = std::chrono::steady_clock::now();
  boost::system::error_code code;
  if (tls_) tls_->close();
  socket_.shutdown(asio::socket_base::shutdown_send, code);
  const TimePoint latest = std::chrono::steady_clock::now() + kLingerTime;
  while (!code && !timed_out_ && !context_.stopping) {
    input_.clear();
    expire_at(std::min(latest, std::chrono::steady_clock::now() + kLingerPause));
    const auto [read_code, size] =
        co_await socket_.async_read_some(input_.prepare(kOutputReadBytes), kNoThrow);
    code = read_code;
  }
}

void ClientConnection::end_tls() {
  if (tls_) tls_->close();
}

void ClientConnection::close_socket() {
  boost::system::error_code ignored;
  socket_.close(ignored);
}

void ClientConnection::abort() {
  close_socket();
  timer_.cancel();
}

void ClientConnection::finish_soon() {
  if (look_) return look_();
  boost::system::error_code ignored;
  const bool waits = phase_ == Phase::idle || (phase_ == Phase::body && ends_on_stop_);
  const bool is_stalled = subscriber_ != nullptr && phase_ == Phase::sending;
  if (waits || is_stalled) socket_.cancel(ignored);
}

bool ClientConnection::has_input() {
  boost::system::error_code code;
  return (tls_ && tls_->has_pending()) || (socket_.available(code) != 0 && !code);
}

asio::awaitable<ClientConnection::Transfer> ClientConnection::read_some(
    asio::mutable_buffer buffer) {
  if (tls_) return tls_->read_some(buffer);
  return socket_.async_read_some(buffer, kNoThrow);
}

asio::awaitable<ClientConnection::Transfer> ClientConnection::write_some(
    asio::const_buffer buffer) {
  if (tls_) return tls_->async_write_some(buffer);
  return socket_.async_write_some(buffer, kNoThrow);
}

asio::awaitable<bool> ClientConnection::write(std::array<asio::const_buffer, 3> parts,
                                              std::chrono::milliseconds patience,
                                              ReadAhead& reader) {
  phase_ = Phase::sending;
  std::size_t left = asio::buffer_size(parts);
  const auto drop = [&](std::size_t size) {
    left -= size;
    for (asio::const_buffer& part : parts) {
      const std::size_t in_part = std::min(size, part.size());
      part += in_part;
      size -= in_part;
    }
  };
  // Nearly every response fits into the socket's buffer, and then there is nothing to wait for.
  boost::system::error_code code;
  // TLS has no way to write several buffers at once.
  const auto first = [&parts] {
    return *std::ranges::find_if(parts, [](const auto& part) { return part.size() != 0; });
  };
  if (tls_) {
    if (left != 0) drop(tls_->write_some(first(), code));
  } else {
    drop(parts[0].size() == left ? socket_.write_some(parts[0], code)
                                 : socket_.write_some(parts, code));
  }
  TimePoint taken_at = std::chrono::steady_clock::now();
  while (left != 0) {
    if (code && code != asio::error::would_block) co_return false;
    if (subscriber_ != nullptr && must_end()) co_return false;
    timed_out_ = false;
    idle_since_ = taken_at + kMidRequest;
    expire_at(
        std::min(taken_at + patience, std::chrono::steady_clock::now() +
                                          (reader.may_read_ahead() ? kReadAheadTime : kStallTime)));
    const auto [wait_code, size] = tls_ ? co_await tls_->async_write_some(first())
                                        : co_await socket_.async_write_some(parts, kNoThrow);
    const TimePoint now = std::chrono::steady_clock::now();
    if (!wait_code) {
      drop(size);
      taken_at = now;
    } else if (!timed_out_ || now >= taken_at + patience ||
               (now >= taken_at + kStallTime && must_drop_stalled())) {
      co_return false;
    } else if (co_await reader.read_ahead()) {
      taken_at = now;
    }
    code = {};
  }
  co_return true;
}

// Whether others need the memory that is held for a client that does not read.
bool ClientConnection::must_drop_stalled() const {
  return result_memory().was_short(2 * kStallTime) ||
         (subscriber_ != nullptr && subscriber_->is_memory_short());
}

void ClientConnection::begin_request() {
  last_tenant_.store(tenant(), std::memory_order_relaxed);
  seat_->tenant.store(kNoTenant, std::memory_order_relaxed);
  ends_ = {};
  ends_on_stop_ = false;
}

void ClientConnection::enter(Phase phase) {
  phase_ = phase;
  is_in_request_ = phase != Phase::idle && phase != Phase::header;
  const HttpTimeouts& timeouts = context_.options.timeouts;
  const TimePoint now = std::chrono::steady_clock::now();
  switch (phase) {
    case Phase::idle:
      idle_since_ = now;
      if (input_.size() == 0 && input_.capacity() > kKeptBufferBytes) input_.shrink_to_fit();
      return expire_at(now + timeouts.idle);
    case Phase::header: return expire_at(now + timeouts.header);
    case Phase::body: idle_since_ = now + kMidRequest; return expire_at(now + timeouts.body);
    // The request has its own deadline. The timer only checks whether the client is still there.
    case Phase::working:
      idle_since_ = kServed;
      if (subscriber_ != nullptr) watch_for_close();
      return expire_at(subscriber_ != nullptr && watches_for_close_ ? TimePoint::max()
                                                                    : now + kLookTime);
    case Phase::sending: return;
  }
}

void ClientConnection::enter(Phase phase, TimePoint deadline) {
  phase_ = phase;
  expire_at(deadline);
}

void ClientConnection::set_working(bool is_working) {
  is_in_request_ = is_working;
  idle_since_ = is_working ? kServed : std::chrono::steady_clock::now();
}

void ClientConnection::expire_at(TimePoint deadline) {
  deadline_ = deadline;
  if (deadline < timer_at_) wait_for_timer(deadline);
}

void ClientConnection::wait_for_timer(TimePoint at) {
  timer_at_ = at;
  timer_.expires_at(at);
  timer_.async_wait([self = shared_from_this()](boost::system::error_code code) {
    if (!code && self->socket_.is_open()) self->on_timer();
  });
}

void ClientConnection::on_timer() {
  // The timer is no longer armed.
  timer_at_ = TimePoint::max();
  const TimePoint now = std::chrono::steady_clock::now();
  if (now < deadline_) {
    wait_for_timer(std::min(deadline_, now + context_.options.timeouts.idle));
    return;
  }
  if (look_) return look_();
  if (phase_ == Phase::working) return check_client_connected();
  timed_out_ = true;
  boost::system::error_code ignored;
  socket_.cancel(ignored);
}

// A subscriber has nothing more to send, so input means that it has left. If it is another request,
// the timer checks instead.
void ClientConnection::watch_for_close() {
  if (watches_for_close_ || has_input()) return;
  watches_for_close_ = true;
  const auto on_input = [self = shared_from_this()](boost::system::error_code) {
    self->watches_for_close_ = false;
    if (self->subscriber_ == nullptr) return;
    pollfd socket{.fd = self->socket_.native_handle(), .events = POLLRDHUP, .revents = 0};
    if (!self->socket_.is_open() || ::poll(&socket, 1, 0) > 0) {
      *self->is_abandoned_ = true;
      self->subscriber_->abandon();
    } else if (self->phase_ == Phase::working) {
      self->enter(Phase::working);
    }
  };
  socket_.async_wait(ConnectionSocket::wait_read, on_input);
}

// Checks whether the client is still connected. One that has closed its sending side may still be
// waiting for the response, as `nc` does, which looks the same as one that is gone. The request is
// therefore abandoned only if the next check finds the connection closed as well.
void ClientConnection::check_client_connected() {
  pollfd socket{.fd = socket_.native_handle(), .events = POLLRDHUP, .revents = 0};
  const bool has_closed = ::poll(&socket, 1, 0) > 0;
  if (has_closed && has_closed_) {
    *is_abandoned_ = true;
    if (subscriber_ != nullptr) subscriber_->abandon();
    // The request may wait for long, but others can have the room now.
    idle_since_ = std::chrono::steady_clock::now() - kGoneFor;
    is_in_request_ = false;
  }
  has_closed_ = has_closed;
  expire_at(std::chrono::steady_clock::now() + kLookTime);
}

}  // namespace quorate
