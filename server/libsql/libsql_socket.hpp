// A libSQL client's WebSocket: Hrana 1, 2 and 3 in JSON, as HRANA_3_SPEC.md of libSQL defines them.
// The requests of a stream run in order, and the streams run beside each other, because one may
// wait for the transaction of another. Runs on the connection's strand.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "server/api/served_database.hpp"
#include "server/http/message_channel.hpp"
#include "server/http/strand_signal.hpp"
#include "server/libsql/socket_stream.hpp"

namespace quorate {

class LibsqlSocket {
 public:
  // All references must outlive it.
  LibsqlSocket(const ServedDatabase& served, const Application& application,
               const HttpRequest& handshake, MessageChannel& channel,
               const boost::asio::any_io_executor& strand);

  // Returns once the connection has ended, and all its streams are closed.
  boost::asio::awaitable<void> serve();

 private:
  static constexpr std::size_t kMaxStreams = 1'000;
  // While this much waits in all queues together, no further message is read.
  static constexpr std::size_t kMaxQueuedRequests = 4'096;
  static constexpr std::size_t kMaxQueuedBytes = 32UL * 1024 * 1024;
  // How long transactions and cursors may go on once the server stops.
  static constexpr std::chrono::seconds kStopTime{2};

  struct Job {
    // nullopt if the client has not sent it, and gets no response.
    std::optional<std::int64_t> id;
    std::string type;
    SocketRequest request;
    MemoryShare memory = {};
    std::size_t bytes = 0;
  };
  // A stream with the requests that wait for it.
  struct Lane {
    SocketStream stream;
    std::deque<Job> jobs = {};
    bool is_running = false;
    std::optional<std::int64_t> cursor_id = {};
  };
  // `queued`: its lane sends the response.
  enum class Taken : std::uint8_t { done, queued };

  // libsql_socket.cpp
  boost::asio::awaitable<void> read_messages();
  boost::asio::awaitable<void> take_message(MessageChannel::Message message);
  boost::asio::awaitable<void> take_hello(JsonValue& message);
  void enqueue(const std::shared_ptr<Lane>& lane, Job job);
  boost::asio::awaitable<void> run_lane(std::shared_ptr<Lane> lane);
  boost::asio::awaitable<void> respond(std::int64_t id, Result<void> done, LibsqlOutput out);
  void spawn(boost::asio::awaitable<void> task, std::size_t& count);
  void end(CloseReason reason);
  bool is_at_rest() const;

  // libsql_socket_requests.cpp
  Result<Taken> take_request(JsonValue& request, Job job);
  Result<Taken> open_stream(JsonValue& request);
  Result<Taken> close_stream(JsonValue& request, Job job);
  Result<Taken> change_stored_sql(JsonValue& request, const std::string& type);
  Result<Taken> use_stream(JsonValue& request, Job job);
  Result<Taken> use_cursor(JsonValue& request, Job job);
  std::unexpected<Error> violation(std::string text);

  const ServedDatabase& served_;
  MessageChannel& channel_;
  const boost::asio::any_io_executor strand_;
  SocketLogin login_;
  StoredSql stored_;
  SqlStore store_{stored_};
  // Both by the client's ids.
  std::map<std::int64_t, std::shared_ptr<Lane>> lanes_;
  std::map<std::int64_t, std::shared_ptr<Lane>> cursors_;
  std::size_t queued_requests_ = 0;
  std::size_t queued_bytes_ = 0;
  // Coroutines in progress.
  std::size_t readers_ = 0;
  std::size_t runners_ = 0;
  // For the reader, that the queues have room; for serve(), that it may be time to end.
  StrandSignal room_;
  StrandSignal changed_;
  // Set once the server stops.
  std::optional<Deadline> stop_by_;
  // Once set, no further message is taken.
  std::optional<CloseReason> end_;
};

}  // namespace quorate
