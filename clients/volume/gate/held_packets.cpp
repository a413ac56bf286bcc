#include "clients/volume/gate/held_packets.hpp"

namespace quorate::volume {
namespace {

// After a burst, a single client is delayed for no longer.
constexpr std::chrono::milliseconds kPeakMemory{200};
// Fewer gain less by sharing a commit than they lose by waiting.
constexpr std::size_t kLeastSharingConnections = 3;

}  // namespace

void HeldPackets::add(QueuedPackets packets, std::uint64_t ticket, SteadyTime now) {
  for (const std::size_t each : packets.connections) ++connections_[each];
  batches_.push_back({.packets = std::move(packets), .ticket = ticket});
  if (now >= peak_ends_) peak_ = now >= peak_ends_ + kPeakMemory ? 0 : peak_ / 2;
  if (now < peak_ends_ && connections_.size() < peak_) return;
  peak_ = std::max(peak_, connections_.size());
  peak_ends_ = now + kPeakMemory;
}

std::optional<std::uint32_t> HeldPackets::take_passing(
    const std::function<bool(std::uint64_t)>& lets_pass) {
  std::optional<std::uint32_t> last;
  for (; !batches_.empty() && lets_pass(batches_.front().ticket); batches_.pop_front()) {
    last = batches_.front().packets.last_id;
    for (const std::size_t each : batches_.front().packets.connections) {
      if (--connections_[each] == 0) connections_.erase(each);
    }
  }
  return last;
}

std::size_t HeldPackets::count_expected(SteadyTime now) const {
  if (now >= peak_ends_ + kPeakMemory || peak_ < kLeastSharingConnections) return 0;
  return peak_ - std::min(peak_, connections_.size());
}

}  // namespace quorate::volume
