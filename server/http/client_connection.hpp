// The socket of an HTTP client, with or without TLS: its input, the deadline of each phase of a
// request, and whether the client is still there.
//
// Runs on its socket's strand. Members are for that strand only unless noted otherwise.
#pragma once

#include <array>
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/basic_stream_socket.hpp>
#include <boost/asio/buffer.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <tuple>

#include "base/util/memory_budget.hpp"
#include "config/http_options.hpp"
#include "core/telemetry/repeated_events.hpp"
#include "server/http/application.hpp"
#include "server/http/fair_loop.hpp"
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

// Some clients read nothing before they have sent everything. They would wait for the server, and
// the server for them. So a write that stalls reads more of the request.
class ReadAhead {
 public:
  virtual ~ReadAhead() = default;
  virtual bool may_read_ahead() const = 0;
  // Returns whether something was read.
  virtual boost::asio::awaitable<bool> read_ahead() = 0;
};

class ClientConnection : public std::enable_shared_from_this<ClientConnection> {
 public:
  using TimePoint = std::chrono::steady_clock::time_point;
  using Transfer = std::tuple<boost::system::error_code, std::size_t>;
  enum class Phase { idle, header, body, working, sending };

  // A client may pause in the middle of its request, or of reading the response.
  static constexpr std::chrono::seconds kMidRequest{5};
  // Stands for the idle time while the server works for the client.
  static constexpr TimePoint kServed = TimePoint::max();
  // How long a client may stop reading its response while other requests need the memory.
  static constexpr std::chrono::milliseconds kStallTime{1'000};

  // `seat` is that of the socket's executor. Writes who the client is into `request`.
  ClientConnection(ConnectionSocket socket, std::shared_ptr<FairLoop::Seat> seat,
                   SessionContext& context, HttpRequest& request);

  // Adds the client's certificate to `request`. Returns false if there is nobody to talk to.
  boost::asio::awaitable<bool> begin_tls(HttpRequest& request);
  bool has_tls() const { return tls_.has_value(); }
  // Ends the output, and discards input until the client closes. Otherwise the kernel would reset
  // the connection, which can destroy a response that the client has not read yet.
  boost::asio::awaitable<void> linger();
  void end_tls();
  void close_socket();
  // Closes the socket, and stops the timer.
  void abort();
  // Ends the wait for a request, or for a subscriber that does not read.
  void finish_soon();

  // --- bytes ---
  // What has been read, and not used yet.
  boost::beast::flat_buffer& input() { return input_; }
  // Whether the socket has more.
  bool has_input();
  bool is_quiet() { return input_.size() == 0 && !has_input(); }
  boost::asio::awaitable<Transfer> read_some(boost::asio::mutable_buffer buffer);
  boost::asio::awaitable<Transfer> write_some(boost::asio::const_buffer buffer);
  // Returns false if the connection has failed or the client has read nothing for `patience`. While
  // other requests need the memory, the limit is kStallTime.
  boost::asio::awaitable<bool> write(std::array<boost::asio::const_buffer, 3> parts,
                                     std::chrono::milliseconds patience, ReadAhead& reader);

  // --- the present request ---
  // Forgets what concerned the last one.
  void begin_request();
  // Each phase has its own deadline, counted from its start.
  void enter(Phase phase);
  void enter(Phase phase, TimePoint deadline);
  void resume_sending() { phase_ = Phase::sending; }
  Phase phase() const { return phase_; }
  bool has_timed_out() const { return timed_out_; }
  void note_progress() { idle_since_ = std::chrono::steady_clock::now() + kMidRequest; }
  void set_working(bool is_working);
  // See BodySource::end_on_stop().
  void end_on_stop() { ends_on_stop_ = true; }
  bool must_end_upload() const { return ends_on_stop_ && must_end(); }
  bool must_end() const { return context_.stopping || ends_.stop_requested(); }
  // HttpResponse::ends of the response that is being sent.
  std::stop_token& ends() { return ends_; }
  // Null unless the connection sends such a body.
  void set_subscriber(SubscriberBody* subscriber) { subscriber_ = subscriber; }
  // While it is set, the timer and finish_soon() call `look`, and cancel nothing.
  void set_look(std::function<void()> look) { look_ = std::move(look); }
  void expire_at(TimePoint deadline);
  // Set if the client disconnects while its request is being handled.
  const std::shared_ptr<std::atomic<bool>>& is_abandoned() const { return is_abandoned_; }

  SessionContext& context() const { return context_; }
  FairLoop::Seat& seat() const { return *seat_; }
  void note_tenant(Tenant tenant) { last_tenant_ = tenant; }

  // --- thread-safe ---
  ConnectionStrand strand() { return socket_.get_executor(); }
  // Since when the client has done nothing, although it is its turn; later by kMidRequest if it has
  // begun something.
  TimePoint idle_since() const { return idle_since_; }
  // Whether there is a request whose header has arrived, and whose response is not complete.
  bool is_in_request() const { return is_in_request_; }
  // The client's, see network_of().
  const std::string& network() const { return network_; }
  // The database of the latest request that had one.
  Tenant tenant() const {
    const Tenant present = seat_->tenant;
    return present != kNoTenant ? present : last_tenant_.load();
  }

 private:
  boost::asio::awaitable<void> refuse_plain_http();
  bool must_drop_stalled() const;
  void wait_for_timer(TimePoint at);
  void on_timer();
  void watch_for_close();
  void check_client_connected();

  const std::shared_ptr<FairLoop::Seat> seat_;
  ConnectionSocket socket_;
  std::string network_;
  SessionContext& context_;
  std::optional<TlsStream<ConnectionSocket>> tls_;
  boost::beast::flat_buffer input_;
  const std::shared_ptr<std::atomic<bool>> is_abandoned_ =
      std::make_shared<std::atomic<bool>>(false);
  // Whether the client had closed its side of the connection at the last check.
  bool has_closed_ = false;
  Phase phase_ = Phase::idle;
  std::atomic<TimePoint> idle_since_ = std::chrono::steady_clock::now();
  std::atomic<bool> is_in_request_ = false;
  std::atomic<Tenant> last_tenant_ = kNoTenant;
  bool ends_on_stop_ = false;
  std::stop_token ends_;
  std::function<void()> look_;
  SubscriberBody* subscriber_ = nullptr;
  // The socket itself tells when a subscriber leaves, so that the timer need not check.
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
