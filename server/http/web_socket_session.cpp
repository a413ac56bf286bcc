#include "server/http/web_socket_session.hpp"

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/async_result.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/message.hpp>
#include <boost/beast/websocket.hpp>
#include <list>
#include <utility>

#include "server/http/message_channel.hpp"
#include "server/http/strand_signal.hpp"

namespace quorate {

namespace asio = boost::asio;
namespace http = boost::beast::http;
namespace websocket = boost::beast::websocket;

namespace {

constexpr std::size_t kMaxMessageBytes = 16UL * 1024 * 1024;
// Beast offers the head of a frame and its payload apart. Up to this size, they are written as one.
constexpr std::size_t kJoinedFrameBytes = 15UL * 1024;
// How much of a message is read before its memory is counted again.
constexpr std::size_t kMessagePieceBytes = 64UL * 1024;
// RFC 6455 §5.5: a control frame has 125 bytes, and two are the code.
constexpr std::size_t kCloseReasonBytes = 123;
// How often the deadlines of a channel are checked.
constexpr std::chrono::seconds kChannelLookTime{1};
// How long a client may take to confirm the end, or stop reading while others need the memory.
constexpr std::chrono::seconds kChannelPatience{2};

using WireOutcome = ClientConnection::Transfer;

asio::awaitable<WireOutcome> read_wire(ClientConnection& connection, asio::mutable_buffer buffer) {
  boost::beast::flat_buffer& input = connection.input();
  if (input.size() == 0) co_return co_await connection.read_some(buffer);
  // Sent before the handshake was answered.
  const std::size_t size = asio::buffer_copy(buffer, input.cdata());
  input.consume(size);
  co_return WireOutcome({}, size);
}

asio::awaitable<WireOutcome> write_wire(ClientConnection& connection, asio::const_buffer buffer) {
  if (buffer.size() == 0) co_return WireOutcome();
  co_return co_await connection.write_some(buffer);
}

// The connection as Beast wants it, with or without TLS.
class SocketWire {
 public:
  using executor_type = ConnectionSocket::executor_type;

  explicit SocketWire(ClientConnection& connection) : connection_(connection) {}
  executor_type get_executor() { return connection_.strand(); }

  template <typename Buffers, typename Token>
  auto async_read_some(const Buffers& buffers, Token&& token) {
    const asio::mutable_buffer first = *asio::buffer_sequence_begin(buffers);
    return start(read_wire(connection_, first), std::forward<Token>(token));
  }

  template <typename Buffers, typename Token>
  auto async_write_some(const Buffers& buffers, Token&& token) {
    ++writes_;
    if (const std::size_t size = asio::buffer_size(buffers); size <= kJoinedFrameBytes) {
      joined_.resize(size);
      asio::buffer_copy(asio::buffer(joined_), buffers);
      return start(write_wire(connection_, asio::buffer(joined_)), std::forward<Token>(token));
    }
    auto buffer = asio::buffer_sequence_begin(buffers);
    while (asio::const_buffer(*buffer).size() == 0) ++buffer;
    return start(write_wire(connection_, *buffer), std::forward<Token>(token));
  }

  // Grows for as long as the client takes what is sent.
  std::uint64_t writes() const { return writes_; }

  // Beast calls these to end a connection.
  void close() { connection_.close_socket(); }
  friend void beast_close_socket(SocketWire& wire) { wire.close(); }
  friend void teardown(boost::beast::role_type, SocketWire& wire, boost::system::error_code& code) {
    wire.close();
    code = {};
  }
  template <typename Handler>
  friend void async_teardown(boost::beast::role_type, SocketWire& wire, Handler&& handler) {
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

  ClientConnection& connection_;
  // Beast begins a write only after the one before it has ended.
  std::string joined_;
  std::uint64_t writes_ = 0;
};

// The client's messages as the lines of a body.
class MessageLines final : public BodySource {
 public:
  MessageLines(ClientConnection& connection, websocket::stream<SocketWire>& socket)
      : connection_(connection), socket_(socket) {}

  asio::awaitable<Result<std::string>> next() override {
    std::string message;
    auto buffer = asio::dynamic_buffer(message);
    // The server may stop while this waits. Beast knows how long the client may be silent.
    connection_.enter(ClientConnection::Phase::body, ClientConnection::TimePoint::max());
    const auto [code, size] = co_await socket_.async_read(buffer, kNoThrow);
    connection_.enter(ClientConnection::Phase::working);
    if (code == websocket::error::closed) co_return std::string();
    if (code)
      co_return fail(ErrorCode::malformed_request, "No message arrived: " + code.message() + ".");
    // In a line of NDJSON, every line break is white space. Each message gets an answer.
    std::ranges::replace(message, '\n', ' ');
    if (message.find_first_not_of(" \t\r") == std::string::npos) message = "null";
    co_return message + "\n";
  }
  bool is_ready() override { return connection_.has_input(); }
  void end_on_stop() override { connection_.end_on_stop(); }

 private:
  ClientConnection& connection_;
  websocket::stream<SocketWire>& socket_;
};

// The connection's timer would cancel reading and writing alike, so look() checks the deadlines.
class SocketChannel final : public MessageChannel {
 public:
  using TimePoint = ClientConnection::TimePoint;

  SocketChannel(ClientConnection& connection, websocket::stream<SocketWire>& socket,
                std::uint64_t& sent_bytes)
      : connection_(connection), socket_(socket), sent_bytes_(sent_bytes) {
    connection_.set_look([this] { look(); });
    socket_.auto_fragment(false);
    set_working(false);
  }
  ~SocketChannel() override { connection_.set_look(nullptr); }
  SocketChannel(const SocketChannel&) = delete;
  SocketChannel& operator=(const SocketChannel&) = delete;

  asio::awaitable<std::expected<Message, CloseReason>> receive(std::size_t max_bytes,
                                                               TimePoint deadline) override {
    Message message{.text = {}, .memory = MemoryShare(connection_.context().body_budget)};
    auto buffer = asio::dynamic_buffer(message.text);
    socket_.read_message_max(max_bytes);
    receive_by_ = deadline;
    do {
      const auto [code, size] =
          co_await socket_.async_read_some(buffer, kMessagePieceBytes, kNoThrow);
      if (code) co_return std::unexpected(CloseReason{});
      if (socket_.got_binary())
        co_return std::unexpected(CloseReason{CloseCode::unsupported_data, "Send only text."});
      if (!message.memory.grow_to(message.text.capacity())) {
        co_return std::unexpected(CloseReason{
            CloseCode::try_again_later, "Other requests take up the memory. Retry after 1 s."});
      }
      receive_by_ = std::min(receive_by_, now() + connection_.context().options.timeouts.body);
    } while (!socket_.is_message_done());
    receive_by_ = TimePoint::max();
    co_return message;
  }

  asio::awaitable<bool> send(std::string_view text) override {
    co_await begin_sending();
    bool is_sent = false;
    if (socket_.is_open()) {
      const auto [code, size] = co_await socket_.async_write(asio::buffer(text), kNoThrow);
      sent_bytes_ += size;
      is_sent = !code;
    }
    end_sending();
    co_return is_sent;
  }

  asio::awaitable<void> close(CloseReason reason) override {
    co_await begin_sending();
    if (reason.code != CloseCode::lost && socket_.is_open()) {
      std::size_t size = std::min(reason.text.size(), kCloseReasonBytes);
      // Not in the middle of a character.
      while (size != 0 && (static_cast<unsigned char>(reason.text[size]) & 0xC0U) == 0x80U) --size;
      const websocket::close_reason frame(static_cast<websocket::close_code>(reason.code),
                                          boost::beast::string_view(reason.text.data(), size));
      close_by_ = now() + kChannelPatience;
      co_await socket_.async_close(frame, kNoThrow);
    }
    socket_.next_layer().close();
    end_sending();
  }

  void on_stop(std::function<void()> stop) override {
    stop_ = std::move(stop);
    look();
  }

  void set_working(bool is_working) override { connection_.set_working(is_working); }

  void look() {
    if (connection_.must_end() && stop_) std::exchange(stop_, nullptr)();
    const std::uint64_t writes = socket_.next_layer().writes();
    if (std::exchange(writes_, writes) != writes || senders_.empty()) taken_at_ = now();
    const auto stalled = now() - taken_at_;
    const bool is_in_the_way =
        stalled >= kChannelPatience && result_memory().was_short(kChannelPatience);
    if (is_in_the_way || stalled >= connection_.context().options.timeouts.stream_write ||
        now() >= std::min(receive_by_, close_by_))
      socket_.next_layer().close();
    connection_.expire_at(now() + kChannelLookTime);
  }

 private:
  static TimePoint now() { return std::chrono::steady_clock::now(); }

  // Beast takes one message at a time.
  asio::awaitable<void> begin_sending() {
    StrandSignal& turn = senders_.emplace_back(socket_.get_executor());
    while (&senders_.front() != &turn) co_await turn.wait();
  }
  void end_sending() {
    senders_.pop_front();
    if (!senders_.empty()) senders_.front().notify();
  }

  ClientConnection& connection_;
  websocket::stream<SocketWire>& socket_;
  std::uint64_t& sent_bytes_;
  std::function<void()> stop_;
  // The first is sending, and the others wait.
  std::list<StrandSignal> senders_;
  TimePoint receive_by_ = TimePoint::max();
  TimePoint close_by_ = TimePoint::max();
  // What SocketWire::writes() was at the last look, and when the client last kept up.
  std::uint64_t writes_ = 0;
  TimePoint taken_at_ = now();
};

}  // namespace

asio::awaitable<bool> serve_web_socket(ClientConnection& connection, const HttpRequest& request,
                                       const HttpResponse& response, std::uint64_t& sent_bytes) {
  http::request<http::empty_body> handshake(http::verb::get, request.target, 11);
  for (const char* name :
       {"Host", "Connection", "Upgrade", "Sec-WebSocket-Key", "Sec-WebSocket-Version"}) {
    const std::string_view value = request.headers.find(name);
    handshake.set(name, boost::beast::string_view(value.data(), value.size()));
  }
  connection.enter(ClientConnection::Phase::working);
  websocket::stream<SocketWire> socket(connection);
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
  if (response.conversation) {
    SocketChannel channel(connection, socket, sent_bytes);
    co_await response.conversation(channel, connection.context().application);
    co_return true;
  }
  MessageLines messages(connection, socket);
  const std::unique_ptr<BodyStream> stream = response.web_socket(messages);
  for (auto then = BodyStream::Progress::more; then == BodyStream::Progress::more;) {
    std::string lines;
    then = co_await stream->next(lines);
    for (std::string_view rest = lines; !rest.empty();) {
      const std::string_view line = rest.substr(0, rest.find('\n'));
      const auto [code, size] =
          co_await socket.async_write(asio::buffer(line.data(), line.size()), kNoThrow);
      if (code) co_return false;
      sent_bytes += size;
      rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    }
    if (then == BodyStream::Progress::cut) {
      // Despite its name, the first also limits the wait for the client's confirmation.
      socket.set_option(
          websocket::stream_base::timeout{.handshake_timeout = kChannelPatience,
                                          .idle_timeout = websocket::stream_base::none(),
                                          .keep_alive_pings = false});
      co_await socket.async_close(websocket::close_code::going_away, kNoThrow);
      co_return false;
    }
  }
  co_return true;
}

}  // namespace quorate
