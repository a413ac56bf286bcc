// What a session sends, and how it begins and ends a connection.
#include <spdlog/spdlog.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>

#include "server/http/response_head.hpp"
#include "server/http/session.hpp"

namespace quorate {

namespace asio = boost::asio;

namespace {

// Failed handshakes within this time are logged together.
constexpr std::chrono::minutes kFailureTime{1};
constexpr std::size_t kOutputReadBytes = 8UL * 1024;
constexpr std::size_t kKeptChunkBytes = 1024UL * 1024;
constexpr std::size_t kCopiedBodyBytes = 4UL * 1024;
// Every write makes at least one TLS record, which costs more than copying its 16 KiB.
constexpr std::size_t kCopiedTlsBodyBytes = 15UL * 1024;
// How long to keep reading and discarding the rest of a request after an early response. Otherwise
// the kernel would reset the connection, which can destroy the response before the client has read
// it.
constexpr std::chrono::seconds kLingerTime{30};
// The client is expected to go on sending, or to close the connection, within this time.
constexpr std::chrono::seconds kLingerPause{2};
// How long a client may stop reading its response while other requests need the memory.
constexpr std::chrono::milliseconds kStallTime{1'000};
// How long it may stop reading before more of its request is read.
constexpr std::chrono::milliseconds kReadAheadTime{20};
// More than is read at once.
constexpr std::size_t kReadAheadBytes = 256UL * 1024;

// Points to the body while it is sent, if it is that of a subscriber.
class SubscriberScope {
 public:
  SubscriberScope(SubscriberBody*& current, BodyStream* body) : current_(current) {
    current_ = dynamic_cast<SubscriberBody*>(body);
  }
  ~SubscriberScope() { current_ = nullptr; }
  SubscriberScope(const SubscriberScope&) = delete;
  SubscriberScope& operator=(const SubscriberScope&) = delete;

 private:
  SubscriberBody*& current_;
};

}  // namespace

// Returns false if there is nobody to talk to.
asio::awaitable<bool> Session::begin_tls() {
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
      spdlog::info("no connection with {}: the TLS handshake failed{}: {}", request_.peer,
                   times == 1 ? "" : " (" + std::to_string(times) + " times within a minute)",
                   failure);
    }
    co_return false;
  }
  request_.certificate = certified_name(tls_->connection());
  request_.certificate_expires_s = certificate_end_s(tls_->connection());
  co_return true;
}

asio::awaitable<void> Session::refuse_plain_http() {
  constexpr std::string_view kAnswer =
      "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nContent-Length: 55\r\nConnection: "
      "close\r\n\r\nThis server speaks HTTPS: start the URL with https://.\n";
  const auto [code, size] = co_await asio::async_write(socket_, asio::buffer(kAnswer), kNoThrow);
  if (!code) co_await linger();
}

asio::awaitable<bool> Session::send(const HttpResponse& response, bool keep_alive) {
  head_.clear();
  append_response_head(head_, response, request_.http_1_1, keep_alive);
  std::string_view body =
      request_.method == HttpMethod::head ? "" : std::string_view(response.body);
  // Writing one buffer is cheaper than writing two.
  if (body.size() <= (tls_ ? kCopiedTlsBodyBytes : kCopiedBodyBytes)) {
    head_ += body;
    body = {};
  }
  sent_bytes_ = head_.size() + body.size();
  co_return co_await write({asio::buffer(head_), asio::buffer(body), {}},
                           context_.options.timeouts.idle);
}

// Returns false if the connection has failed or the client has read nothing for `patience`. While
// other requests need the memory, the limit is kStallTime.
asio::awaitable<bool> Session::write(std::array<asio::const_buffer, 3> parts,
                                     std::chrono::milliseconds patience) {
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
    expire_at(std::min(taken_at + patience, std::chrono::steady_clock::now() +
                                                (may_read_ahead() ? kReadAheadTime : kStallTime)));
    const auto [wait_code, size] = tls_ ? co_await tls_->async_write_some(first())
                                        : co_await socket_.async_write_some(parts, kNoThrow);
    const TimePoint now = std::chrono::steady_clock::now();
    if (!wait_code) {
      drop(size);
      taken_at = now;
    } else if (!timed_out_ || now >= taken_at + patience ||
               (now >= taken_at + kStallTime && must_drop_stalled())) {
      co_return false;
    } else if (co_await read_ahead()) {
      taken_at = now;
    }
    code = {};
  }
  co_return true;
}

// Whether others need the memory that is held for a client that does not read.
bool Session::must_drop_stalled() const {
  return result_memory().was_short(2 * kStallTime) ||
         (subscriber_ != nullptr && subscriber_->is_memory_short());
}

bool Session::may_read_ahead() const {
  return request_.upload != nullptr && !parser_->is_done() && !rejection_ &&
         request_.body.size() < context_.options.limits.body_bytes;
}

// Some clients read nothing before they have sent everything. They would wait for the server, and
// the server for them. Returns whether something was read.
asio::awaitable<bool> Session::read_ahead() {
  bool has_read = false;
  while (may_read_ahead() && has_input() &&
         body_share_.grow_to(request_.body.size() + input_.size() + kReadAheadBytes)) {
    phase_ = Phase::body;
    expire_at(std::chrono::steady_clock::now() + kStallTime);
    const Received more = co_await receive_more();
    if (more != Received::request || parse_buffered() == Received::rejected) break;
    has_read = true;
  }
  phase_ = Phase::sending;
  co_return has_read;
}

// nginx sends no more of a request once its response has begun, and is configured to say so.
bool Session::must_hold_response() const {
  return request_.upload != nullptr && !parser_->is_done() && !is_upload_stopped_ &&
         request_.headers.find("Quorate-Duplex") == "half";
}

// Collects the response until the upload has been read, or there is no room for more.
asio::awaitable<BodyStream::Progress> Session::hold_response(BodyStream& body, std::string& held,
                                                             MemoryShare& memory) {
  auto then = BodyStream::Progress::more;
  while (then == BodyStream::Progress::more && must_hold_response()) {
    std::string chunk;
    then = co_await body.next(chunk);
    held += chunk;
    is_upload_stopped_ =
        held.size() > context_.options.limits.body_bytes || !memory.grow_to(held.capacity());
  }
  co_return then;
}

// Sends one chunk at a time and reads no further before the client has taken it.
asio::awaitable<Session::Sent> Session::send_stream(const HttpResponse& response, bool keep_alive) {
  head_.clear();
  sent_bytes_ = 0;
  append_response_head(head_, response, request_.http_1_1, keep_alive);
  const SubscriberScope scope(subscriber_, response.stream.get());
  if (subscriber_ != nullptr) {
    request_.slot.reset();
    input_.shrink_to_fit();
  }
  std::string chunk;
  std::string end;
  auto then = BodyStream::Progress::more;
  while (then == BodyStream::Progress::more) {
    chunk.clear();
    if (subscriber_ != nullptr || chunk.capacity() > kKeptChunkBytes) chunk.shrink_to_fit();
    enter(Phase::working);
    MemoryShare held;
    if (must_hold_response()) {
      then = co_await hold_response(*response.stream, chunk, held);
    } else {
      then = co_await response.stream->next(chunk);
    }
    if (request_.http_1_1) {
      // An empty chunk would end the body.
      if (!chunk.empty()) head_ += chunk_size_line(chunk.size());
      end = chunk.empty() ? "" : "\r\n";
      if (then == BodyStream::Progress::end) end += last_chunk(response.stream->trailers());
    }
    const bool is_sent =
        co_await write({asio::buffer(head_), asio::buffer(chunk), asio::buffer(end)},
                       context_.options.timeouts.stream_write);
    if (!is_sent) co_return Sent::failed;
    sent_bytes_ += head_.size() + chunk.size() + end.size();
    head_.clear();
  }
  co_return then == BodyStream::Progress::end ? Sent::whole : Sent::cut;
}

asio::awaitable<bool> Session::send_continue() {
  constexpr std::string_view kContinue = "HTTP/1.1 100 Continue\r\n\r\n";
  continue_sent_ = true;
  const Phase phase = phase_;
  const bool is_sent =
      co_await write({asio::buffer(kContinue), {}, {}}, context_.options.timeouts.idle);
  enter(phase);
  co_return is_sent;
}

asio::awaitable<void> Session::linger() {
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

}  // namespace quorate
