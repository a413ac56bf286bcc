// A connection between two processes after their handshake. Carries frames in both directions until
// it is closed.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/wire/transport.hpp"
#include "server/peer/log_limiter.hpp"
#include "server/peer/peer_frame.hpp"
#include "server/peer/peer_options.hpp"
#include "server/peer/peer_send_queue.hpp"
#include "server/peer/peer_stream.hpp"

namespace quorate {

class PeerConnection;

// Notified of events on a connection, on the endpoint's thread. May call close().
class PeerConnectionOwner {
 public:
  virtual ~PeerConnectionOwner() = default;
  // The peer's first frame has arrived, which shows that it uses this connection. Only called for
  // connections that we accepted.
  virtual void on_confirmed(const std::shared_ptr<PeerConnection>& connection) = 0;
  virtual void on_message(PeerConnection& connection, Message message) = 0;
  virtual void on_hosted_nodes(PeerConnection& connection, std::vector<NodeId> nodes) = 0;
  virtual void on_note(PeerConnection& connection, std::string_view bytes) = 0;
  // Always the last call.
  virtual void on_closed(const std::shared_ptr<PeerConnection>& connection,
                         const std::string& reason) = 0;
};

// Unless noted otherwise, members must be called on the endpoint's thread.
class PeerConnection : public std::enable_shared_from_this<PeerConnection> {
 public:
  // Options, limiter and owner must outlive the connection.
  PeerConnection(PeerStream stream, PeerHello hello, bool dialed_here, const PeerOptions& options,
                 LogLimiter& limiter, PeerConnectionOwner& owner);

  // Starts reading and writing. `output` is sent before everything else; `input` is what arrived
  // after the handshake.
  void start(std::string output, std::string_view input);

  // Any thread; never blocks. Drops the message if the queue is full, if the message is too long,
  // or once the connection is closed.
  void send(const Message& message);
  // Any thread; never blocks. Only drops the frame once the connection is closed.
  void send(const PeerControl& control);
  // Like a message.
  void send_note(std::string bytes);

  // Closes the connection at once and drops everything queued. Idempotent. `reason` is a clause for
  // the log.
  void close(const std::string& reason);
  // Closes the connection because another one to the same peer replaces it.
  void give_up();

  const PeerHello& hello() const { return hello_; }
  void set_hosted_nodes(std::vector<NodeId> nodes) { hello_.hosted_nodes = std::move(nodes); }
  bool dialed_here() const { return dialed_here_; }
  bool is_confirmed() const { return is_confirmed_; }
  // Returns whether either side gave up the connection for another one, so that its end need not be
  // logged.
  bool is_redundant() const { return is_redundant_; }
  // Remote address, for the log.
  const std::string& address() const { return address_; }
  // For the log, such as "n2 (127.0.0.1:7001)".
  std::string name() const { return hello_.node + " (" + address_ + ")"; }

 private:
  using Clock = std::chrono::steady_clock;
  using Batch = std::vector<PeerSendQueue::Chunk>;

  static boost::asio::awaitable<void> read_frames(std::shared_ptr<PeerConnection> self);
  static boost::asio::awaitable<void> write_frames(std::shared_ptr<PeerConnection> self,
                                                   std::string output);
  static boost::asio::awaitable<void> watch(std::shared_ptr<PeerConnection> self);
  boost::asio::awaitable<bool> write(Batch batch);
  void spawn(boost::asio::awaitable<void> coroutine);

  void handle_input();
  void handle_frame(std::string_view payload);
  void handle_control(std::string_view payload);
  void confirm();

  // Control frames have no lane.
  void enqueue(std::optional<PeerSendQueue::Lane> lane, std::string payload);
  std::size_t send_now(const FrameHead& head, const std::string& payload) const;
  Batch take_batch(bool is_ping_due);
  void report_drop(const std::string& why);

  PeerStream stream_;
  // Descriptor of the socket, for any thread. Valid while is_closed_ is false.
  const int descriptor_;
  const boost::asio::any_io_executor executor_;
  PeerHello hello_;
  // Copy of hello_.node, for any thread.
  const NodeId node_;
  // The format of the messages to it.
  const std::uint8_t version_;
  const bool dialed_here_;
  const PeerOptions& options_;
  LogLimiter& limiter_;
  PeerConnectionOwner& owner_;
  std::string address_;

  FrameReader reader_;
  bool is_open_ = true;
  bool is_confirmed_;
  bool is_redundant_ = false;
  bool is_writing_ = false;
  const Clock::time_point started_ = Clock::now();
  Clock::time_point last_received_ = started_;
  // When the current write started, or when the socket last accepted bytes.
  Clock::time_point last_sent_ = started_;
  // Wakes the writer, which waits on it while there is nothing to send.
  boost::asio::steady_timer wake_;
  boost::asio::steady_timer watch_;

  std::mutex mutex_;
  // Guarded by mutex_.
  PeerSendQueue queue_;
  // Guarded by mutex_.
  bool is_closed_ = false;
  // The writer is waiting on wake_. Guarded by mutex_.
  bool is_sleeping_ = false;
};

}  // namespace quorate
