// The packets that wait for a commit, oldest first. Plain values.
#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <unordered_map>

#include "base/util/waiting.hpp"
#include "clients/volume/gate/packet_queue.hpp"

namespace quorate::volume {

class HeldPackets {
 public:
  // The ticket was taken after the packets were read.
  void add(QueuedPackets packets, std::uint64_t ticket, SteadyTime now);
  // Forgets those that may leave, and returns the id of the last. None overtakes an older one.
  std::optional<std::uint32_t> take_passing(const std::function<bool(std::uint64_t)>& lets_pass);
  bool is_empty() const { return batches_.empty(); }

  // See Shipper::expect_tickets(). Requests are not seen, so it expects as many connections as have
  // lately waited at once.
  std::size_t count_expected(SteadyTime now) const;

 private:
  struct Batch {
    QueuedPackets packets;
    std::uint64_t ticket = 0;
  };

  std::deque<Batch> batches_;
  // How many packets each connection has.
  std::unordered_map<std::size_t, std::size_t> connections_;
  std::size_t peak_ = 0;
  SteadyTime peak_ends_;
};

}  // namespace quorate::volume
