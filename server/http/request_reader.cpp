#include "server/http/request_reader.hpp"

#include <utility>

namespace quorate {

namespace asio = boost::asio;
namespace http = boost::beast::http;

namespace {

constexpr std::size_t kReadBytes = 8UL * 1024;
constexpr std::size_t kBodyReadBytes = 128UL * 1024;
// More than is read at once.
constexpr std::size_t kReadAheadBytes = 256UL * 1024;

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

asio::awaitable<RequestReader::Received> RequestReader::receive() {
  request_.clear();
  connection_.begin_request();
  rejection_.reset();
  continue_sent_ = false;
  is_upload_stopped_ = false;
  parser_.emplace(request_, body_share_, context_.options.limits, context_.application);
  connection_.enter(Phase::idle);
  while (true) {
    const std::optional<Received> outcome = parse_buffered();
    const bool is_upload = parser_->is_header_done() && parser_->is_upload();
    if (is_upload) request_.upload = this;
    if (outcome || is_upload) {
      connection_.enter(Phase::working);
      co_return outcome.value_or(Received::request);
    }
    if (context_.stopping && connection_.phase() == Phase::idle && connection_.is_quiet())
      co_return Received::closed;
    if (connection_.phase() == Phase::body && parser_->expects_continue() && !continue_sent_) {
      const bool sent = co_await send_continue();
      if (!sent) co_return Received::closed;
    }
    if (connection_.seat().tenant == kNoTenant && connection_.phase() == Phase::body &&
        parser_->content_length().value_or(kBodyReadBytes) > MemoryShare::kFreeBytes)
      connection_.seat().tenant = context_.application.tenant_of(request_);
    if (connection_.phase() == Phase::body && connection_.tenant() == kNoTenant)
      connection_.note_tenant(context_.application.tenant_of(request_));
    const Received more = co_await receive_more();
    if (more != Received::request) co_return more;
  }
}

// Passes buffered input to the parser. Returns nullopt if the request needs more.
std::optional<RequestReader::Received> RequestReader::parse_buffered() {
  if (!parser_->got_some() && !skip_empty_lines(input_)) return std::nullopt;
  if (connection_.phase() == Phase::idle) connection_.enter(Phase::header);
  boost::system::error_code code;
  if (input_.size() != 0) {
    const TenantScope scope(connection_.seat().tenant);
    const std::size_t used = parser_->put(input_.cdata(), code);
    input_.consume(used);
  }
  if (code && code != http::error::need_more) return reject(parser_->failure(code));
  if (parser_->is_done()) return Received::request;
  if (parser_->is_header_done() && connection_.phase() == Phase::header)
    connection_.enter(Phase::body);
  const std::size_t most_unparsed =
      context_.options.limits.header_bytes + context_.options.limits.target_bytes;
  if (input_.size() > most_unparsed) return reject(parser_->failure(http::error::header_limit));
  return std::nullopt;
}

asio::awaitable<Result<std::string>> RequestReader::next() {
  const auto ended = [] { return fail(ErrorCode::malformed_request, "The body is incomplete."); };
  if (parser_->expects_continue() && !continue_sent_) {
    const bool sent = co_await send_continue();
    if (!sent) co_return ended();
  }
  while (request_.body.empty() && !parser_->is_done()) {
    if (connection_.must_end_upload()) co_return ended();
    if (is_upload_stopped_) {
      co_return fail(
          ErrorCode::limit_exceeded,
          "With Quorate-Duplex: half, the response waits for the end of the request, "
          "and it has become too large for that. Split the request, or use a WebSocket.");
    }
    connection_.enter(Phase::body);
    const Received more = co_await receive_more();
    if (more == Received::rejected && connection_.has_timed_out()) {
      co_return fail(
          ErrorCode::deadline_exceeded,
          "Nothing arrived for " + std::to_string(context_.options.timeouts.body.count()) + " ms.");
    }
    if (more != Received::request || parse_buffered() == Received::rejected) co_return ended();
  }
  connection_.enter(Phase::working);
  body_share_.release();
  co_return std::exchange(request_.body, {});
}

// Ignores input_, which the parser has already seen: it may hold only the start of a chunk header.
bool RequestReader::is_ready() {
  return !request_.body.empty() || parser_->is_done() || connection_.has_input();
}

// Returns Received::request if there is more input in the buffer.
asio::awaitable<RequestReader::Received> RequestReader::receive_more() {
  // A body that only trickles gets no large buffer.
  const bool flows = connection_.phase() == Phase::body &&
                     (input_.capacity() >= kBodyReadBytes || connection_.has_input());
  const std::size_t wanted = flows ? kBodyReadBytes : kReadBytes;
  const asio::mutable_buffer room = input_.prepare(wanted);
  const auto [code, size] = co_await connection_.read_some(room);
  input_.commit(size);
  if (!code && connection_.phase() == Phase::body) connection_.note_progress();
  if (!code) co_return Received::request;
  if (connection_.has_timed_out() && connection_.phase() != Phase::idle) {
    const std::string_view part = connection_.phase() == Phase::header ? "header" : "body";
    const std::string detail = "The request's " + std::string(part) + " did not arrive in time.";
    co_return reject({.problem = HttpProblem::request_timeout, .error = {.message = detail}});
  }
  if (code == asio::error::eof && connection_.phase() != Phase::idle) {
    co_return reject(
        {.problem = {},
         .error = {.code = ErrorCode::malformed_request,
                   .message = "The connection was closed before the request was complete."}});
  }
  // A request that arrived just as the server began to stop still gets its response.
  if (code == asio::error::operation_aborted && !connection_.has_timed_out() &&
      !connection_.is_quiet())
    co_return Received::request;
  co_return Received::closed;
}

RequestReader::Received RequestReader::reject(RequestParser::Failure failure) {
  rejection_ = failure.problem
                   ? context_.application.reject(request_, *failure.problem, failure.error.message)
                   : context_.application.reject(request_, failure.error);
  return Received::rejected;
}

bool RequestReader::may_read_ahead() const {
  return request_.upload != nullptr && !parser_->is_done() && !rejection_ &&
         request_.body.size() < context_.options.limits.body_bytes;
}

asio::awaitable<bool> RequestReader::read_ahead() {
  bool has_read = false;
  while (may_read_ahead() && connection_.has_input() &&
         body_share_.grow_to(request_.body.size() + input_.size() + kReadAheadBytes)) {
    connection_.enter(Phase::body, std::chrono::steady_clock::now() + ClientConnection::kStallTime);
    const Received more = co_await receive_more();
    if (more != Received::request || parse_buffered() == Received::rejected) break;
    has_read = true;
  }
  connection_.resume_sending();
  co_return has_read;
}

asio::awaitable<bool> RequestReader::send_continue() {
  constexpr std::string_view kContinue = "HTTP/1.1 100 Continue\r\n\r\n";
  continue_sent_ = true;
  const Phase phase = connection_.phase();
  const bool is_sent = co_await connection_.write({asio::buffer(kContinue), {}, {}},
                                                  context_.options.timeouts.idle, *this);
  connection_.enter(phase);
  co_return is_sent;
}

void RequestReader::drop_body() {
  if (request_.upload != nullptr) return;
  request_.drop_body();
  body_share_.release();
}

}  // namespace quorate
