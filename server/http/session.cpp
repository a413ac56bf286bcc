#include "server/http/session.hpp"

#include <poll.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/dispatch.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "server/http/client_network.hpp"
#include "server/http/connection_registry.hpp"
#include "server/http/local_user.hpp"

namespace quorate {

namespace asio = boost::asio;
namespace http = boost::beast::http;

namespace {

constexpr std::size_t kReadBytes = 8UL * 1024;
constexpr std::size_t kBodyReadBytes = 128UL * 1024;
constexpr std::size_t kKeptBufferBytes = 64UL * 1024;
// How often to check whether a client is still connected while its request is being handled.
constexpr std::chrono::milliseconds kLookTime{1'000};
// Counts as the idle time of a client that has left, so that nobody has been idle for longer.
constexpr std::chrono::hours kGoneFor{1};

// Skips the empty lines that clients may send between requests (RFC 9112 §2.2). Returns false if
// more input is needed to tell.
bool skip_empty_lines(boost::beast::flat_buffer& input) {
  while (input.size() != 0) {
    const auto* text = static_cast<const char*>(input.cdata().data());
    if (text[0] != '\r') return true;
    if (input.size() == 1) return false;
    if (text[1] != '\n') return true;
    input.consume(2);
  }
  return false;
}

}  // namespace

Session::Session(ConnectionSocket socket, std::shared_ptr<FairLoop::Seat> seat,
                 SessionContext& context)
    : seat_(std::move(seat)),
      socket_(std::move(socket)),
      context_(context),
      body_share_(context.body_budget),
      timer_(socket_.get_executor()) {
  boost::system::error_code ignored;
  socket_.non_blocking(true, ignored);
  socket_.set_option(asio::ip::tcp::no_delay(true), ignored);
  const asio::ip::tcp::endpoint client = socket_.remote_endpoint(ignored);
  const asio::ip::tcp::endpoint server = socket_.local_endpoint(ignored);
  request_.peer = client.address().to_string();
  request_.is_of_own_user = server.address().is_loopback() && is_from_own_user(client, server);
  request_.tenant = &seat_->tenant;
  network_ = network_of(request_.peer);
}

asio::awaitable<void> Session::serve(bool is_refused) {
  const std::shared_ptr<Session> self = shared_from_this();
  ++context_.application.connections();
  try {
    const bool can_talk = !context_.tls || co_await begin_tls();
    if (can_talk && is_refused) co_await refuse();
    if (can_talk && !is_refused) co_await serve_requests();
    if (tls_) tls_->close();
  } catch (const std::exception& exception) {
    spdlog::error("a connection ended by an unexpected error: {}", exception.what());
  }
  --context_.application.connections();
  boost::system::error_code ignored;
  socket_.close(ignored);
  timer_.cancel();
}

HttpResponse Session::too_many_connections() {
  const std::string detail = "This server has " +
                             std::to_string(context_.options.limits.connections) +
                             " connections open already.";
  return context_.application.reject(request_, HttpProblem::too_many_connections, detail);
}

bool Session::may_serve_as_extra() {
  last_tenant_ = context_.application.tenant_of(request_);
  return context_.connections.may_serve(shared_from_this());
}

asio::awaitable<void> Session::refuse() {
  const HttpResponse response = too_many_connections();
  const bool sent = co_await send(response, false);
  if (sent) co_await linger();
}

void Session::finish_soon() {
  asio::dispatch(socket_.get_executor(), [self = shared_from_this()] {
    if (self->channel_ != nullptr) return self->look_at_channel();
    boost::system::error_code ignored;
    const bool waits =
        self->phase_ == Phase::idle || (self->phase_ == Phase::body && self->ends_on_stop_);
    const bool is_stalled = self->subscriber_ != nullptr && self->phase_ == Phase::sending;
    if (waits || is_stalled) self->socket_.cancel(ignored);
  });
}

void Session::abort() {
  asio::dispatch(socket_.get_executor(), [self = shared_from_this()] {
    boost::system::error_code ignored;
    self->socket_.close(ignored);
    self->timer_.cancel();
  });
}

asio::awaitable<void> Session::serve_requests() {
  bool keep_alive = true;
  while (keep_alive) {
    const Received received = co_await receive();
    if (received == Received::closed) co_return;
    const TimePoint began = std::chrono::steady_clock::now();
    HttpResponse response;
    if (received == Received::rejected) {
      response = std::move(*rejection_);
    } else if (is_extra_ && !may_serve_as_extra()) {
      response = too_many_connections();
    } else {
      request_.context.is_abandoned = is_abandoned_;
      response = co_await context_.application.handle(request_);
      // Reading the upload failed, which takes precedence over the handler's response.
      if (rejection_) response = std::move(*rejection_);
      // Neither a probe nor a failed login takes the place of another client.
      if (is_extra_ && seat_->tenant != kNoTenant && !response.problem)
        context_.connections.trade_places(shared_from_this());
    }
    context_.application.audit(request_, response);
    // The body is no longer needed. Free it now, so that a client that reads its response slowly
    // does not hold memory that others need. An upload may go on while the response is sent.
    if (request_.upload == nullptr) {
      request_.drop_body();
      body_share_.release();
    }
    const bool has_end = request_.http_1_1 || !response.stream;
    // While the rest of an upload is still to come, the response goes on, too.
    const bool is_at_end = parser_->is_done() || (request_.upload && response.stream);
    keep_alive =
        request_.keep_alive && has_end && !response.close && !context_.stopping && is_at_end;
    ends_ = std::move(response.ends);
    const std::stop_callback on_end(ends_, [this] { finish_soon(); });
    Sent sent = Sent::failed;
    if (response.web_socket || response.conversation) {
      keep_alive = false;
      const bool is_whole = co_await serve_web_socket(response);
      sent = is_whole ? Sent::whole : Sent::failed;
    } else if (response.stream && request_.method != HttpMethod::head) {
      sent = co_await send_stream(response, keep_alive);
    } else {
      const bool sent_all = co_await send(response, keep_alive);
      if (sent_all) sent = Sent::whole;
    }
    const auto duration = std::chrono::duration_cast<std::chrono::microseconds>(
        std::chrono::steady_clock::now() - began);
    context_.application.note({.request = request_,
                               .response = response,
                               .duration = duration,
                               .bytes = sent_bytes_,
                               .is_whole = sent == Sent::whole});
    if (sent == Sent::failed) co_return;
    // The body may hold what others need, and the client may take long to close the connection.
    response.stream.reset();
    keep_alive = keep_alive && !ends_.stop_requested();
    if (sent == Sent::cut || (keep_alive && !parser_->is_done())) co_return co_await linger();
    // A client that sends its requests ahead must not keep the thread from other connections.
    if (input_.size() != 0) co_await asio::post(asio::use_awaitable);
  }
  if (rejection_ || !parser_->is_done() || !is_quiet()) co_await linger();
}

// Reads until a request can be handled or has been rejected, or the connection is closed.
asio::awaitable<Session::Received> Session::receive() {
  request_.clear();
  last_tenant_.store(tenant(), std::memory_order_relaxed);
  seat_->tenant.store(kNoTenant, std::memory_order_relaxed);
  rejection_.reset();
  ends_ = {};
  continue_sent_ = false;
  is_upload_stopped_ = false;
  ends_on_stop_ = false;
  parser_.emplace(request_, body_share_, context_.options.limits, context_.application);
  enter(Phase::idle);
  while (true) {
    const std::optional<Received> outcome = parse_buffered();
    const bool is_upload = parser_->is_header_done() && parser_->is_upload();
    if (is_upload) request_.upload = this;
    if (outcome || is_upload) {
      enter(Phase::working);
      co_return outcome.value_or(Received::request);
    }
    if (context_.stopping && phase_ == Phase::idle && is_quiet()) co_return Received::closed;
    if (phase_ == Phase::body && parser_->expects_continue() && !continue_sent_) {
      const bool sent = co_await send_continue();
      if (!sent) co_return Received::closed;
    }
    if (seat_->tenant == kNoTenant && phase_ == Phase::body &&
        parser_->content_length().value_or(kBodyReadBytes) > MemoryShare::kFreeBytes)
      seat_->tenant = context_.application.tenant_of(request_);
    if (phase_ == Phase::body && tenant() == kNoTenant)
      last_tenant_ = context_.application.tenant_of(request_);
    const Received more = co_await receive_more();
    if (more != Received::request) co_return more;
  }
}

// Passes buffered input to the parser. Returns nullopt if the request needs more.
std::optional<Session::Received> Session::parse_buffered() {
  if (!parser_->got_some() && !skip_empty_lines(input_)) return std::nullopt;
  if (phase_ == Phase::idle) enter(Phase::header);
  boost::system::error_code code;
  if (input_.size() != 0) {
    const TenantScope scope(seat_->tenant);
    const std::size_t used = parser_->put(input_.cdata(), code);
    input_.consume(used);
  }
  if (code && code != http::error::need_more) return reject(parser_->failure(code));
  if (parser_->is_done()) return Received::request;
  if (parser_->is_header_done() && phase_ == Phase::header) enter(Phase::body);
  const std::size_t most_unparsed =
      context_.options.limits.header_bytes + context_.options.limits.target_bytes;
  if (input_.size() > most_unparsed) return reject(parser_->failure(http::error::header_limit));
  return std::nullopt;
}

asio::awaitable<Result<std::string>> Session::next() {
  const auto ended = [] { return fail(ErrorCode::malformed_request, "The body is incomplete."); };
  if (parser_->expects_continue() && !continue_sent_) {
    const bool sent = co_await send_continue();
    if (!sent) co_return ended();
  }
  while (request_.body.empty() && !parser_->is_done()) {
    if (ends_on_stop_ && must_end()) co_return ended();
    if (is_upload_stopped_) {
      co_return fail(
          ErrorCode::limit_exceeded,
          "With Quorate-Duplex: half, the response waits for the end of the request, "
          "and it has become too large for that. Split the request, or use a WebSocket.");
    }
    enter(Phase::body);
    const Received more = co_await receive_more();
    if (more == Received::rejected && timed_out_) {
      co_return fail(
          ErrorCode::deadline_exceeded,
          "Nothing arrived for " + std::to_string(context_.options.timeouts.body.count()) + " ms.");
    }
    if (more != Received::request || parse_buffered() == Received::rejected) co_return ended();
  }
  enter(Phase::working);
  body_share_.release();
  co_return std::exchange(request_.body, {});
}

// Ignores input_, which the parser has already seen: it may hold only the start of a chunk header.
bool Session::is_ready() {
  return !request_.body.empty() || parser_->is_done() || has_input();
}

// Returns Received::request if there is more input in the buffer.
asio::awaitable<Session::Received> Session::receive_more() {
  // A body that only trickles gets no large buffer.
  const bool flows = phase_ == Phase::body && (input_.capacity() >= kBodyReadBytes || has_input());
  const std::size_t wanted = flows ? kBodyReadBytes : kReadBytes;
  const asio::mutable_buffer room = input_.prepare(wanted);
  const auto [code, size] =
      tls_ ? co_await tls_->read_some(room) : co_await socket_.async_read_some(room, kNoThrow);
  input_.commit(size);
  if (!code && phase_ == Phase::body) idle_since_ = std::chrono::steady_clock::now() + kMidRequest;
  if (!code) co_return Received::request;
  if (timed_out_ && phase_ != Phase::idle) {
    const std::string_view part = phase_ == Phase::header ? "header" : "body";
    const std::string detail = "The request's " + std::string(part) + " did not arrive in time.";
    co_return reject({.problem = HttpProblem::request_timeout, .error = {.message = detail}});
  }
  if (code == asio::error::eof && phase_ != Phase::idle) {
    co_return reject(
        {.problem = {},
         .error = {.code = ErrorCode::malformed_request,
                   .message = "The connection was closed before the request was complete."}});
  }
  // A request that arrived just as the server began to stop still gets its response.
  if (code == asio::error::operation_aborted && !timed_out_ && !is_quiet())
    co_return Received::request;
  co_return Received::closed;
}

Session::Received Session::reject(RequestParser::Failure failure) {
  rejection_ = failure.problem
                   ? context_.application.reject(request_, *failure.problem, failure.error.message)
                   : context_.application.reject(request_, failure.error);
  return Received::rejected;
}

// Starts a phase of the request. Each phase has its own deadline, counted from its start.
void Session::enter(Phase phase) {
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

// Returns true if the client has sent nothing that is still unread.
bool Session::is_quiet() {
  return input_.size() == 0 && !has_input();
}

bool Session::has_input() {
  boost::system::error_code code;
  return (tls_ && tls_->has_pending()) || (socket_.available(code) != 0 && !code);
}

void Session::expire_at(TimePoint deadline) {
  deadline_ = deadline;
  if (deadline < timer_at_) wait_for_timer(deadline);
}

void Session::wait_for_timer(TimePoint at) {
  timer_at_ = at;
  timer_.expires_at(at);
  timer_.async_wait([self = shared_from_this()](boost::system::error_code code) {
    if (!code && self->socket_.is_open()) self->on_timer();
  });
}

void Session::on_timer() {
  // The timer is no longer armed.
  timer_at_ = TimePoint::max();
  const TimePoint now = std::chrono::steady_clock::now();
  if (now < deadline_) {
    wait_for_timer(std::min(deadline_, now + context_.options.timeouts.idle));
    return;
  }
  if (channel_ != nullptr) return look_at_channel();
  if (phase_ == Phase::working) return check_client_connected();
  timed_out_ = true;
  boost::system::error_code ignored;
  socket_.cancel(ignored);
}

// A subscriber has nothing more to send, so input means that it has left. If it is another request,
// the timer checks instead.
void Session::watch_for_close() {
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
void Session::check_client_connected() {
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
