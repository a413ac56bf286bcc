// A client's connection, and the one to the application that continues it. Each direction ends by
// itself. Destroying it resets those that have not ended.
//
// Threads: the relay's. Only ResponseGate::take_ticket() may block.
#pragma once

#include <sys/epoll.h>

#include <algorithm>

#include "clients/volume/relay/relayed_stream.hpp"

namespace quorate::volume {

// Registers a descriptor with an epoll instance, edge-triggered. Returns false if that fails.
bool watch_edges(int poller, const OwnedDescriptor& descriptor, std::uint64_t key,
                 std::uint32_t events = EPOLLIN);

class RelayedConnection {
 public:
  struct Options {
    // The epoll instance, and the key of the events of both sockets.
    int poller = -1;
    std::uint64_t key = 0;
    std::uint16_t private_port = 0;
    // What the application receives first.
    std::string header = {};
  };

  RelayedConnection(OwnedDescriptor client, const ResponseGate& gate, RelayBudget& budget,
                    Options options);
  RelayedConnection(const RelayedConnection&) = delete;
  RelayedConnection& operator=(const RelayedConnection&) = delete;

  static std::uint64_t key_of(const epoll_event& event) {
    return event.data.u64 & ~kApplicationBit;
  }
  void note(const epoll_event& event);
  // Returns true if another call may get further without an event.
  bool advance();

  bool is_over() const;
  bool has_responded() const { return responses_.is_over(); }
  bool is_held() const { return responses_.is_held(); }
  // Whether the client has sent bytes after this time, and the application none since.
  bool awaits_response(SteadyTime after) const {
    return requests_.last_read() > std::max(after, responses_.last_read());
  }

 private:
  static constexpr std::uint64_t kApplicationBit = 1ULL << 63;

  void connect_to_next_address();

  const Options options_;
  RelayEndpoint client_;
  RelayEndpoint application_;
  RelayedStream requests_;
  RelayedStream responses_;
  std::size_t tried_addresses_ = 0;
};

}  // namespace quorate::volume
