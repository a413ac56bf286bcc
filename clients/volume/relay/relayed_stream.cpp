#include "clients/volume/relay/relayed_stream.hpp"

#include <sys/socket.h>

#include <algorithm>
#include <cerrno>

namespace quorate::volume {
namespace {

// What a stream may hold without the budget.
constexpr std::size_t kOwnHeldBytes = 64UL * 1024;
// Without a gate, only a slow reader makes bytes wait.
constexpr std::size_t kMaxPassingBytes = 16UL * 1024;
constexpr std::size_t kMaxChunkBytes = 256UL * 1024;
constexpr std::size_t kMaxRelayedChunks = 64;

std::size_t share_of_budget(std::size_t buffered) {
  return buffered - std::min(buffered, kOwnHeldBytes);
}

}  // namespace

RelayedStream::RelayedStream(RelayEndpoint& source, RelayEndpoint& target, const ResponseGate* gate,
                             RelayBudget& budget, std::string_view first_bytes)
    : source_(source), target_(target), gate_(gate), budget_(budget) {
  set_buffered(first_bytes.size());
  if (!first_bytes.empty()) chunks_.push_back({.bytes = std::string(first_bytes)});
}

void RelayedStream::set_buffered(std::size_t bytes) {
  budget_.change_share(share_of_budget(std::exchange(buffered_bytes_, bytes)),
                       share_of_budget(bytes));
}

// The budget is for bytes that wait for the gate. A client that reads slowly must not tie it up.
std::size_t RelayedStream::room() const {
  if (chunks_.size() >= kMaxRelayedChunks + buffered_bytes_ / kMaxPassingBytes) return 0;
  const bool may_grow = gate_ != nullptr && target_.is_writable &&
                        buffered_bytes_ <= 8 * accepted_bytes_ &&
                        budget_.has_room_beside(share_of_budget(buffered_bytes_) + kMaxChunkBytes);
  if (may_grow && accepted_bytes_ != 0) return kMaxChunkBytes;
  const std::size_t limit = gate_ != nullptr ? kOwnHeldBytes : kMaxPassingBytes;
  return limit - std::min(limit, buffered_bytes_);
}

bool RelayedStream::advance() {
  is_held_ = false;
  if (target_.is_broken) return false;
  const bool has_read = read();
  return write() || has_read;
}

bool RelayedStream::read() {
  const std::size_t wanted = room();
  if (has_read_end_ || !source_.is_readable || wanted == 0) return false;
  ssize_t size = 0;
  std::string bytes;
  bytes.resize_and_overwrite(wanted, [&](char* buffer, std::size_t) {
    size = ::recv(source_.socket.get(), buffer, wanted, 0);
    return std::max<ssize_t>(size, 0);
  });
  if (size < 0 && errno == EAGAIN) {
    source_.is_readable = false;
    return false;
  }
  if (size < 0) source_.is_reset = source_.is_broken = true;
  has_read_end_ = size <= 0;
  if (size > 0) last_read_ = SteadyTime::clock::now();
  if (bytes.size() < wanted - wanted / 4) bytes.shrink_to_fit();
  chunks_.push_back(
      {.bytes = std::move(bytes), .ticket = gate_ != nullptr ? gate_->take_ticket() : 0});
  set_buffered(buffered_bytes_ + chunks_.back().bytes.size());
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
  const std::string_view rest = std::string_view(chunk.bytes).substr(chunk.sent);
  const ssize_t size = ::send(target_.socket.get(), rest.data(), rest.size(), MSG_NOSIGNAL);
  if (size < 0) {
    accepted_bytes_ = 0;
    target_.is_writable = false;
    target_.is_broken = errno != EAGAIN;
    if (target_.is_broken && errno != EPIPE) target_.is_reset = true;
    return false;
  }
  const auto sent = static_cast<std::size_t>(size);
  set_buffered(buffered_bytes_ - sent);
  accepted_bytes_ += sent;
  chunk.sent += sent;
  if (sent == rest.size()) chunks_.pop_front();
  return true;
}

}  // namespace quorate::volume
