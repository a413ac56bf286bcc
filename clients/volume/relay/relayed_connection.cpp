#include "clients/volume/relay/relayed_connection.hpp"

#include <sys/socket.h>

#include <array>
#include <cerrno>

namespace quorate::volume {

bool watch_edges(int poller, const OwnedDescriptor& descriptor, std::uint64_t key,
                 std::uint32_t events) {
  epoll_event event{.events = events | EPOLLET, .data = {.u64 = key}};
  return ::epoll_ctl(poller, EPOLL_CTL_ADD, descriptor.get(), &event) == 0;
}

RelayedConnection::RelayedConnection(OwnedDescriptor client, const ResponseGate& gate,
                                     RelayBudget& budget, Options options)
    : options_(std::move(options)),
      client_{.socket = std::move(client)},
      requests_(client_, application_, nullptr, budget, options_.header),
      responses_(application_, client_, &gate, budget) {
  if (watch_edges(options_.poller, client_.socket, options_.key, EPOLLIN | EPOLLOUT))
    connect_to_next_address();
}

// An application that listens on `localhost` may have chosen either.
void RelayedConnection::connect_to_next_address() {
  constexpr std::array kLoopback{"127.0.0.1", "::1"};
  while (tried_addresses_ < kLoopback.size()) {
    application_.socket = begin_connecting(kLoopback.at(tried_addresses_++), options_.private_port);
    if (watch_edges(options_.poller, application_.socket, options_.key | kApplicationBit,
                    EPOLLIN | EPOLLOUT))
      return;
  }
  application_.socket = OwnedDescriptor();
}

void RelayedConnection::note(const epoll_event& event) {
  const bool is_of_application = (event.data.u64 & kApplicationBit) != 0;
  RelayEndpoint& endpoint = is_of_application ? application_ : client_;
  if ((event.events & EPOLLERR) != 0) {
    int error = 0;
    socklen_t size = sizeof(error);
    ::getsockopt(endpoint.socket.get(), SOL_SOCKET, SO_ERROR, &error, &size);
    if (is_of_application && error == ECONNREFUSED) return connect_to_next_address();
    endpoint.is_broken = true;
    if (error != EPIPE) endpoint.is_reset = true;
  }
  if ((event.events & (EPOLLIN | EPOLLHUP | EPOLLERR)) != 0) endpoint.is_readable = true;
  if ((event.events & EPOLLOUT) != 0) endpoint.is_writable = true;
}

bool RelayedConnection::advance() {
  const bool has_more_requests = requests_.advance();
  return responses_.advance() || has_more_requests;
}

// What a peer has sent before it broke is still delivered.
bool RelayedConnection::is_over() const {
  return !application_.socket.is_open() || ((requests_.is_over() || application_.is_broken) &&
                                            (responses_.is_over() || client_.is_broken));
}

}  // namespace quorate::volume
