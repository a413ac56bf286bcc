#include "clients/volume/gate/packet_holder.hpp"

#include <poll.h>
#include <sys/eventfd.h>

#include <array>

#include "clients/volume/gate/held_packets.hpp"

namespace quorate::volume {
namespace {

// No event tells of a renewed lease.
constexpr int kGateRetryMs = 20;

}  // namespace

PacketHolder::PacketHolder(PacketQueue queue, ResponseGate gate, NeedsTicket needs_ticket)
    : gate_(gate),
      needs_ticket_(std::move(needs_ticket)),
      wake_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)),
      thread_(std::bind_front(&PacketHolder::serve, this), std::move(queue)) {}

void PacketHolder::wake() const {
  if (has_packets_) ::eventfd_write(wake_.get(), 1);
}

void PacketHolder::serve(const std::stop_token& stop, PacketQueue queue) {
  const std::stop_callback on_stop(stop, [this] { ::eventfd_write(wake_.get(), 1); });
  HeldPackets held;
  std::array<pollfd, 2> sources{{{.fd = queue.descriptor(), .events = POLLIN, .revents = 0},
                                 {.fd = wake_.get(), .events = POLLIN, .revents = 0}}};
  for (std::size_t expected = 0; !stop.stop_requested();) {
    ::poll(sources.data(), sources.size(), held.is_empty() && expected == 0 ? -1 : kGateRetryMs);
    if (eventfd_t wakes = 0; sources[1].revents != 0) ::eventfd_read(wake_.get(), &wakes);
    if (QueuedPackets packets = sources[0].revents != 0 ? queue.read() : QueuedPackets();
        !packets.connections.empty()) {
      has_packets_ = true;
      const std::uint64_t ticket = !needs_ticket_ || needs_ticket_() ? gate_.take_ticket() : 0;
      held.add(std::move(packets), ticket, SteadyTime::clock::now());
    }
    const auto lets_pass = [this](std::uint64_t ticket) { return gate_.lets_pass(ticket); };
    if (const std::optional<std::uint32_t> last = held.take_passing(lets_pass))
      queue.release_up_to(*last);
    has_packets_ = !held.is_empty();
    if (const std::size_t count = held.count_expected(SteadyTime::clock::now());
        !needs_ticket_ && std::exchange(expected, count) != count)
      gate_.expect_responses(count);
  }
}

}  // namespace quorate::volume
