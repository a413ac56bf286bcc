// What the holder of a lease and its command's keeper send each other, over a SOCK_SEQPACKET pair.
#pragma once

#include <sys/socket.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstddef>

#include "clients/child/stop_policy.hpp"

namespace quorate::child {

// The keeper's descriptor of that socket.
inline constexpr int kKeeperSocket = 3;
// Its descriptor of CommandOptions::fuse_device, if there is one.
inline constexpr int kKeeperDevice = 4;

struct KeeperOrder {
  enum class Kind { renew, signal_command, signal_group, queue_signal };
  Kind kind = Kind::renew;
  int signal = 0;
  // For queue_signal, as in sigqueue(3).
  sigval value = {};
  // For renew, by since_boot().
  std::chrono::milliseconds lease_end = {};
  // Both for renew: see CommandOptions.
  bool freezes = false;
  StopPolicy stop = {};
};

struct KeeperReport {
  // `job_stopped` is a stop by the terminal, which is meant for all processes of the shell's job.
  enum class Kind {
    cannot_run,
    exited,
    lease_ended,
    cannot_freeze,
    stopped,
    job_stopped,
    continued
  };
  Kind kind = Kind::continued;
  // The errno, the exit code, or the signal that stopped the command.
  int number = 0;
  // For exited: the descendants that still run, and are killed.
  std::size_t leftovers = 0;
};

// Safe in a signal handler. Failures are ignored: each side notices when the other is gone.
template <typename Message>
void send_message(int socket, const Message& message, int flags = 0) {
  ::send(socket, &message, sizeof(message), MSG_NOSIGNAL | flags);
}

enum class Received { message, nothing, end };

// Does not block.
template <typename Message>
Received receive_message(int socket, Message& message) {
  ssize_t size = ::recv(socket, &message, sizeof(message), MSG_DONTWAIT);
  // A peer that ends with unread messages causes this error once, ahead of its own last messages.
  if (size < 0 && errno == ECONNRESET)
    size = ::recv(socket, &message, sizeof(message), MSG_DONTWAIT);
  if (size > 0) return Received::message;
  return size < 0 && errno == EAGAIN ? Received::nothing : Received::end;
}

}  // namespace quorate::child
