#include "clients/volume/host/relayed_stream.hpp"

#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>

namespace quorate::volume {
namespace {

constexpr std::size_t kMaxHeldBytes = 64UL * 1024;
// Without a gate, only a slow reader makes bytes wait.
constexpr std::size_t kMaxPassingBytes = 16UL * 1024;
constexpr std::size_t kMaxRelayedChunks = 64;

}  // namespace

RelayedStream::RelayedStream(RelayEndpoint& source, RelayEndpoint& target, const ResponseGate* gate,
                             std::string first_bytes)
    : source_(source), target_(target), gate_(gate), buffered_bytes_(first_bytes.size()) {
  if (!first_bytes.empty()) chunks_.push_back({.bytes = std::move(first_bytes)});
}

bool RelayedStream::advance() {
  is_held_ = false;
  if (target_.is_broken) return false;
  const bool has_read = read();
  return write() || has_read;
}

bool RelayedStream::read() {
  const std::size_t room = (gate_ != nullptr ? kMaxHeldBytes : kMaxPassingBytes) - buffered_bytes_;
  if (has_read_end_ || !source_.is_readable || room == 0 || chunks_.size() >= kMaxRelayedChunks)
    return false;
  std::array<char, kMaxHeldBytes> buffer;
  const ssize_t size = ::recv(source_.socket.get(), buffer.data(), room, 0);
  if (size < 0 && errno == EAGAIN) {
    source_.is_readable = false;
    return false;
  }
  if (size < 0) source_.is_reset = source_.is_broken = true;
  has_read_end_ = size <= 0;
  if (size > 0) last_read_ = SteadyTime::clock::now();
  chunks_.push_back(
      {.bytes = std::string(buffer.data(), buffer.data() + std::max<ssize_t>(size, 0)),
       .ticket = gate_ != nullptr ? gate_->take_ticket() : 0});
  buffered_bytes_ += chunks_.back().bytes.size();
  return true;
}

bool RelayedStream::write() {
  if (chunks_.empty() || !target_.is_writable) return false;
  Chunk& chunk = chunks_.front();
  if (gate_ != nullptr && !gate_->lets_pass(chunk.ticket)) {
    is_held_ = true;
    return false;
  }
  if (chunk.bytes.empty()) {
    if (!source_.is_reset) end_stream(target_.socket);
    chunks_.pop_front();
    return true;
  }
  const ssize_t size =
      ::send(target_.socket.get(), chunk.bytes.data(), chunk.bytes.size(), MSG_NOSIGNAL);
  if (size < 0) {
    target_.is_writable = false;
    target_.is_broken = errno != EAGAIN;
    if (target_.is_broken && errno != EPIPE) target_.is_reset = true;
    return false;
  }
  buffered_bytes_ -= static_cast<std::size_t>(size);
  chunk.bytes.erase(0, static_cast<std::size_t>(size));
  if (chunk.bytes.empty()) chunks_.pop_front();
  return true;
}

}  // namespace quorate::volume
