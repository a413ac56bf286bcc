// A WebSocket (RFC 6455) on which both sides send text messages whenever they like.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <string>
#include <string_view>

#include "base/util/memory_budget.hpp"

namespace quorate {

// RFC 6455 §7.4. `lost` is never sent: it means that the connection has ended.
enum class CloseCode : std::uint16_t {
  going_away = 1001,
  unsupported_data = 1003,
  lost = 1006,
  invalid_data = 1007,
  policy_violation = 1008,
  internal_error = 1011,
  try_again_later = 1013,
};

struct CloseReason {
  CloseCode code = CloseCode::lost;
  // Only its first 123 bytes are sent.
  std::string text = {};
};

// Runs on the connection's strand. No operation may be in progress when its conversation returns.
class MessageChannel {
 public:
  virtual ~MessageChannel() = default;

  struct Message {
    std::string text;
    // Counts among the bodies of requests.
    MemoryShare memory;
  };

  // Waits for the next message; one call at a time. The connection is dropped if the message is
  // longer than `max_bytes`, or is not complete at the deadline. After a failure, call close().
  virtual boost::asio::awaitable<std::expected<Message, CloseReason>> receive(
      std::size_t max_bytes, std::chrono::steady_clock::time_point deadline) = 0;

  // Any number of calls may be in progress; their messages go out in the order of the calls.
  // Returns false if the connection has ended. A client that stops reading is dropped.
  virtual boost::asio::awaitable<bool> send(std::string_view text) = 0;

  // Ends the connection after the messages that are being sent, and with it a receive().
  virtual boost::asio::awaitable<void> close(CloseReason reason) = 0;

  // Has `stop` called once, as soon as the server begins to stop.
  virtual void on_stop(std::function<void()> stop) = 0;

  // While the server works for the client, the connection does not make room for a new one.
  virtual void set_working(bool is_working) = 0;
};

}  // namespace quorate
