// One direction of a relayed connection, with a bounded buffer. With a gate, its bytes and its end
// wait for the changes that were made before they were read.
//
// Threads: the relay's. Only ResponseGate::take_ticket() may block.
#pragma once

#include <deque>
#include <string_view>

#include "base/util/waiting.hpp"
#include "clients/volume/relay/relay_budget.hpp"
#include "clients/volume/relay/relay_sockets.hpp"
#include "clients/volume/relay/response_gate.hpp"

namespace quorate::volume {

struct RelayEndpoint {
  OwnedDescriptor socket = OwnedDescriptor();
  // Events set these two, and a call that would block clears them.
  bool is_readable = false;
  bool is_writable = false;
  // The peer accepts no more bytes.
  bool is_broken = false;
  // Its own stream was cut short. The kernel reports that only once, to a read or to a write.
  bool is_reset = false;
};

class RelayedStream {
 public:
  // The gate may be null. `first_bytes` precede those of the source.
  RelayedStream(RelayEndpoint& source, RelayEndpoint& target, const ResponseGate* gate,
                RelayBudget& budget, std::string_view first_bytes = {});
  ~RelayedStream() { set_buffered(0); }
  RelayedStream(const RelayedStream&) = delete;
  RelayedStream& operator=(const RelayedStream&) = delete;

  // Reads and writes once. Returns true if another call may get further without an event.
  bool advance();
  // Whether its end has passed. If the source was reset, closing the target passes that on.
  bool is_over() const { return has_read_end_ && chunks_.empty(); }
  // Whether the gate was closed in the last call.
  bool is_held() const { return is_held_; }
  // When it last read any bytes.
  SteadyTime last_read() const { return last_read_; }

 private:
  struct Chunk {
    // Empty for the end of the stream.
    std::string bytes;
    std::uint64_t ticket = 0;
    std::size_t sent = 0;
  };

  std::size_t room() const;
  void set_buffered(std::size_t bytes);
  bool read();
  bool write();

  RelayEndpoint& source_;
  RelayEndpoint& target_;
  const ResponseGate* const gate_;
  RelayBudget& budget_;
  std::deque<Chunk> chunks_;
  std::size_t buffered_bytes_ = 0;
  // Since the target last refused any.
  std::size_t accepted_bytes_ = 0;
  SteadyTime last_read_;
  bool is_held_ = false;
  bool has_read_end_ = false;
};

}  // namespace quorate::volume
