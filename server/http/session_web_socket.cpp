// A connection that has become a WebSocket (RFC 6455).
#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/async_result.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/message.hpp>
#include <boost/beast/websocket.hpp>
#include <utility>

#include "server/http/session.hpp"

namespace quorate {

namespace asio = boost::asio;
namespace http = boost::beast::http;
namespace websocket = boost::beast::websocket;

namespace {

constexpr std::size_t kMaxMessageBytes = 16UL * 1024 * 1024;

}  // namespace

// The session's socket as Beast wants it, with or without TLS.
class Session::Wire {
 public:
  using executor_type = ConnectionSocket::executor_type;

  explicit Wire(Session& session) : session_(session) {}
  executor_type get_executor() { return session_.socket_.get_executor(); }

  template <typename Buffers, typename Token>
  auto async_read_some(const Buffers& buffers, Token&& token) {
    const asio::mutable_buffer first = *asio::buffer_sequence_begin(buffers);
    return start(session_.read_wire(first), std::forward<Token>(token));
  }

  template <typename Buffers, typename Token>
  auto async_write_some(const Buffers& buffers, Token&& token) {
    auto buffer = asio::buffer_sequence_begin(buffers);
    while (buffer != asio::buffer_sequence_end(buffers) && asio::const_buffer(*buffer).size() == 0)
      ++buffer;
    const bool is_empty = buffer == asio::buffer_sequence_end(buffers);
    const asio::const_buffer first = is_empty ? asio::const_buffer() : asio::const_buffer(*buffer);
    return start(session_.write_wire(first), std::forward<Token>(token));
  }

  // Beast calls these to end a connection.
  void close() {
    boost::system::error_code ignored;
    session_.socket_.close(ignored);
  }
  friend void beast_close_socket(Wire& wire) { wire.close(); }
  friend void teardown(boost::beast::role_type, Wire& wire, boost::system::error_code& code) {
    wire.close();
    code = {};
  }
  template <typename Handler>
  friend void async_teardown(boost::beast::role_type, Wire& wire, Handler&& handler) {
    wire.close();
    asio::post(wire.get_executor(), [handler = std::forward<Handler>(handler)]() mutable {
      std::move(handler)(boost::system::error_code());
    });
  }

 private:
  template <typename Token>
  auto start(asio::awaitable<WireOutcome> work, Token&& token) {
    return asio::async_initiate<Token, void(boost::system::error_code, std::size_t)>(
        [executor = get_executor()](auto handler, asio::awaitable<WireOutcome> begun) {
          asio::co_spawn(executor, std::move(begun),
                         [handler = std::move(handler)](const std::exception_ptr&,
                                                        WireOutcome outcome) mutable {
                           std::move(handler)(std::get<0>(outcome), std::get<1>(outcome));
                         });
        },
        token, std::move(work));
  }

  Session& session_;
};

asio::awaitable<Session::WireOutcome> Session::read_wire(asio::mutable_buffer buffer) {
  // Sent before the handshake was answered.
  if (input_.size() != 0) {
    const std::size_t size = asio::buffer_copy(buffer, input_.cdata());
    input_.consume(size);
    co_return WireOutcome({}, size);
  }
  if (tls_) co_return co_await tls_->read_some(buffer);
  co_return co_await socket_.async_read_some(buffer, kNoThrow);
}

asio::awaitable<Session::WireOutcome> Session::write_wire(asio::const_buffer buffer) {
  if (buffer.size() == 0) co_return WireOutcome();
  if (tls_) co_return co_await tls_->async_write_some(buffer);
  co_return co_await socket_.async_write_some(buffer, kNoThrow);
}

// The client's messages as the lines of a body.
class Session::Messages final : public BodySource {
 public:
  Messages(Session& session, websocket::stream<Wire>& socket)
      : session_(session), socket_(socket) {}

  asio::awaitable<Result<std::string>> next() override {
    std::string message;
    auto buffer = asio::dynamic_buffer(message);
    // The server may stop while this waits. Beast knows how long the client may be silent.
    session_.phase_ = Phase::body;
    session_.deadline_ = TimePoint::max();
    const auto [code, size] = co_await socket_.async_read(buffer, kNoThrow);
    session_.enter(Phase::working);
    if (code == websocket::error::closed) co_return std::string();
    if (code)
      co_return fail(ErrorCode::malformed_request, "No message arrived: " + code.message() + ".");
    // In a line of NDJSON, every line break is white space. Each message gets an answer.
    std::ranges::replace(message, '\n', ' ');
    if (message.find_first_not_of(" \t\r") == std::string::npos) message = "null";
    co_return message + "\n";
  }
  bool is_ready() override { return session_.has_input(); }
  void end_on_stop() override { session_.ends_on_stop_ = true; }

 private:
  Session& session_;
  websocket::stream<Wire>& socket_;
};

asio::awaitable<bool> Session::serve_web_socket(const HttpResponse& response) {
  http::request<http::empty_body> handshake(http::verb::get, request_.target, 11);
  for (const char* name :
       {"Host", "Connection", "Upgrade", "Sec-WebSocket-Key", "Sec-WebSocket-Version"}) {
    const std::string_view value = request_.headers.find(name);
    handshake.set(name, boost::beast::string_view(value.data(), value.size()));
  }
  enter(Phase::working);
  websocket::stream<Wire> socket(*this);
  socket.read_message_max(kMaxMessageBytes);
  // It asks clients that are silent whether they are still there.
  socket.set_option(websocket::stream_base::timeout::suggested(boost::beast::role_type::server));
  socket.set_option(websocket::stream_base::decorator([&](websocket::response_type& answer) {
    answer.set("Quorate-Index", std::to_string(response.index.value_or(0)));
    for (const auto& [name, value] : response.headers)
      answer.set(boost::beast::string_view(name.data(), name.size()), value);
  }));
  const auto [accepted] = co_await socket.async_accept(handshake, kNoThrow);
  if (accepted) co_return false;
  Messages messages(*this, socket);
  const std::unique_ptr<BodyStream> stream = response.web_socket(messages);
  for (auto then = BodyStream::Progress::more; then == BodyStream::Progress::more;) {
    std::string lines;
    then = co_await stream->next(lines);
    for (std::string_view rest = lines; !rest.empty();) {
      const std::string_view line = rest.substr(0, rest.find('\n'));
      const auto [code, size] =
          co_await socket.async_write(asio::buffer(line.data(), line.size()), kNoThrow);
      if (code) co_return false;
      sent_bytes_ += size;
      rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    }
    if (then == BodyStream::Progress::cut) {
      co_await socket.async_close(websocket::close_code::going_away, kNoThrow);
      co_return false;
    }
  }
  co_return true;
}

}  // namespace quorate
