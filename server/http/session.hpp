// An HTTP connection: reads requests and responds to them one after the other.
#pragma once

#include <array>
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/basic_stream_socket.hpp>
#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "base/util/memory_budget.hpp"
#include "config/http_options.hpp"
#include "core/telemetry/repeated_events.hpp"
#include "server/http/application.hpp"
#include "server/http/fair_loop.hpp"
#include "server/http/request_parser.hpp"
#include "server/http/subscriber_body.hpp"
#include "server/tls/tls_stream.hpp"

namespace quorate {

using ConnectionStrand = boost::asio::strand<SeatExecutor<>>;
using ConnectionSocket = boost::asio::basic_stream_socket<boost::asio::ip::tcp, ConnectionStrand>;

class ConnectionRegistry;

// State shared by all connections of a server. Outlives them.
struct SessionContext {
  const Application& application;
  const HttpOptions& options;
  ConnectionRegistry& connections;
  // Null: without TLS.
  std::unique_ptr<TlsContext> tls;
  MemoryBudget body_budget;
  std::atomic<bool> stopping = false;
  // Failed TLS handshakes.
  RepeatedEvents failures = {};
};

// Runs on its socket's strand. Members are for that strand only unless noted otherwise.
class Session : public std::enable_shared_from_this<Session>, private BodySource {
 public:
  // `seat` is that of the socket's executor.
  Session(ConnectionSocket socket, std::shared_ptr<FairLoop::Seat> seat, SessionContext& context);

  // Serves requests until the connection ends. If `is_refused`, only sends a 503 response. Never
  // throws.
  boost::asio::awaitable<void> serve(bool is_refused);

  // Closes the connection now if no request has begun, otherwise after the current one. Set
  // SessionContext::stopping first. Thread-safe.
  void finish_soon();
  // Closes the connection immediately. Thread-safe.
  void abort();

  using TimePoint = std::chrono::steady_clock::time_point;
  // A client may pause in the middle of its request, or of reading the response.
  static constexpr std::chrono::seconds kMidRequest{5};
  // Stands for the idle time while the server works for the client.
  static constexpr TimePoint kServed = TimePoint::max();
  // Since when the client has done nothing, although it is its turn; later by kMidRequest if it has
  // begun something. Thread-safe.
  TimePoint idle_since() const { return idle_since_; }
  // Whether there is a request whose header has arrived, and whose response is not complete.
  // Thread-safe.
  bool is_in_request() const { return is_in_request_; }
  // The client's, see network_of(). Thread-safe.
  const std::string& network() const { return network_; }
  // The database of the latest request that had one. Thread-safe.
  Tenant tenant() const {
    const Tenant present = seat_->tenant;
    return present != kNoTenant ? present : last_tenant_.load();
  }
  // Says whether the connection is one of those above the server's limit. Thread-safe.
  void set_extra(bool is_extra) { is_extra_ = is_extra; }

 private:
  enum class Phase { idle, header, body, working, sending };
  // `cut` means that everything available was sent, but not the end of the body.
  enum class Sent { whole, cut, failed };
  // `rejected` means that rejection_ is the response.
  enum class Received { request, rejected, closed };

  boost::asio::awaitable<bool> begin_tls();
  boost::asio::awaitable<void> refuse_plain_http();
  boost::asio::awaitable<void> serve_requests();
  boost::asio::awaitable<void> refuse();
  boost::asio::awaitable<Received> receive();
  boost::asio::awaitable<Received> receive_more();
  boost::asio::awaitable<bool> send(const HttpResponse& response, bool keep_alive);
  boost::asio::awaitable<Sent> send_stream(const HttpResponse& response, bool keep_alive);
  bool must_hold_response() const;
  boost::asio::awaitable<BodyStream::Progress> hold_response(BodyStream& body, std::string& held,
                                                             MemoryShare& memory);
  boost::asio::awaitable<bool> write(std::array<boost::asio::const_buffer, 3> parts,
                                     std::chrono::milliseconds patience);
  void watch_for_close();
  bool must_drop_stalled() const;
  bool may_read_ahead() const;
  boost::asio::awaitable<bool> read_ahead();
  boost::asio::awaitable<bool> send_continue();

  // session_web_socket.cpp. Returns true if the client has ended the conversation.
  class Wire;
  class Messages;
  class Channel;
  using WireOutcome = std::tuple<boost::system::error_code, std::size_t>;
  boost::asio::awaitable<bool> serve_web_socket(const HttpResponse& response);
  void look_at_channel();
  boost::asio::awaitable<WireOutcome> read_wire(boost::asio::mutable_buffer buffer);
  boost::asio::awaitable<WireOutcome> write_wire(boost::asio::const_buffer buffer);
  boost::asio::awaitable<void> linger();

  // Implements BodySource for an upload while its handler runs.
  boost::asio::awaitable<Result<std::string>> next() override;
  bool is_ready() override;
  void end_on_stop() override { ends_on_stop_ = true; }

  std::optional<Received> parse_buffered();
  HttpResponse too_many_connections();
  bool may_serve_as_extra();
  Received reject(RequestParser::Failure failure);
  void enter(Phase phase);
  bool must_end() const { return context_.stopping || ends_.stop_requested(); }
  bool is_quiet();
  bool has_input();

  void expire_at(TimePoint deadline);
  void wait_for_timer(TimePoint at);
  void on_timer();
  void check_client_connected();

  const std::shared_ptr<FairLoop::Seat> seat_;
  ConnectionSocket socket_;
  std::string network_;
  SessionContext& context_;
  std::optional<TlsStream<ConnectionSocket>> tls_;
  boost::beast::flat_buffer input_;
  HttpRequest request_;
  MemoryShare body_share_;
  std::optional<RequestParser> parser_;
  std::optional<HttpResponse> rejection_;
  // Set if the client disconnects while its request is being handled. The session then serves no
  // further requests.
  const std::shared_ptr<std::atomic<bool>> is_abandoned_ =
      std::make_shared<std::atomic<bool>>(false);
  // Whether the client had closed its side of the connection at the last check.
  bool has_closed_ = false;
  // Head of the response being sent.
  std::string head_;
  // Bytes of that response sent so far.
  std::uint64_t sent_bytes_ = 0;
  Phase phase_ = Phase::idle;
  std::atomic<TimePoint> idle_since_ = std::chrono::steady_clock::now();
  std::atomic<bool> is_in_request_ = false;
  std::atomic<Tenant> last_tenant_ = kNoTenant;
  std::atomic<bool> is_extra_ = false;
  bool continue_sent_ = false;
  // The response has begun, and so the rest of the upload will not come.
  bool is_upload_stopped_ = false;
  // See BodySource::end_on_stop().
  bool ends_on_stop_ = false;
  // HttpResponse::ends of the response that is being sent.
  std::stop_token ends_;
  // Set while the connection serves an HttpResponse::conversation.
  Channel* channel_ = nullptr;
  // Set while the connection sends such a body.
  SubscriberBody* subscriber_ = nullptr;
  // The socket itself tells when that client leaves, so that the timer need not check.
  bool watches_for_close_ = false;

  // A single timer guards every wait for the client. It is rescheduled only if a deadline moves
  // closer; if it fires early, it is rearmed for the current deadline. That way a busy connection
  // touches it once a minute, not twice per request.
  boost::asio::steady_timer timer_;
  TimePoint deadline_ = TimePoint::max();
  TimePoint timer_at_ = TimePoint::max();
  bool timed_out_ = false;
};

}  // namespace quorate
