// The framing of a connection between processes. A frame is a u32 length, a u64 checksum (XXH3-64
// of the payload) and the payload, little-endian. If the first byte of the payload is 0, it is a
// control frame, otherwise a message (core/wire/wire_codec.hpp). An empty payload is a ping.
#pragma once

#include <array>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/util/error.hpp"
#include "core/cluster/membership.hpp"

namespace quorate {

inline constexpr std::size_t kFrameHeadBytes = 12;

using FrameHead = std::array<char, kFrameHeadBytes>;
FrameHead frame_head(std::string_view payload);

// Replaces the sender's PeerHello::also.
struct HostedNodesUpdate {
  std::vector<NodeId> nodes;
};
// The sender refuses this connection and closes it.
struct Goodbye {
  std::string code;
  std::string detail;
};
// See PeerNotes.
struct PeerNote {
  std::string bytes;
};
using PeerControl = std::variant<HostedNodesUpdate, Goodbye, PeerNote>;

bool is_control(std::string_view payload);
std::string encode(const PeerControl& control);
// Error: corrupt.
Result<PeerControl> decode_control(std::string_view payload);

// Maximum number of nodes that a process may host in addition to its own.
inline constexpr std::size_t kMaxHostedNodes = 16;

// Makes text from another process fit for a log line: replaces control characters and truncates it.
std::string printable(std::string_view text);

// Splits a stream into payloads. Not thread-safe. Never allocates for bytes that have only been
// announced: the buffer holds at most twice what has arrived of some frame, or 1 MiB.
class FrameReader {
 public:
  explicit FrameReader(std::size_t max_payload_bytes) : max_payload_bytes_(max_payload_bytes) {}

  // Returns room for the next bytes of the stream, never empty. Call commit() with the number of
  // bytes received. Invalidates payloads.
  std::span<char> prepare();
  void commit(std::size_t size) { end_ += size; }
  // Does both for bytes that have already been received.
  void append(std::string_view bytes);

  // Returns the next complete payload, valid until prepare(), or nullopt if more bytes are needed.
  // Error: corrupt (too long, or wrong checksum), after which the stream cannot be read any
  // further.
  Result<std::optional<std::string_view>> next();

 private:
  std::size_t held() const { return end_ - begin_; }
  std::size_t wanted_capacity() const;
  void make_room();

  const std::size_t max_payload_bytes_;
  std::unique_ptr<char[]> buffer_;
  std::size_t capacity_ = 0;
  // Start of the bytes that have not been consumed.
  std::size_t begin_ = 0;
  // End of the bytes that have arrived.
  std::size_t end_ = 0;
  // How often the buffer has been emptied since it last held a long message.
  std::size_t short_reads_ = 0;
};

}  // namespace quorate
