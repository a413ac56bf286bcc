#include "clients/volume/address/neighbours.hpp"

#include <linux/if_packet.h>
#include <netinet/icmp6.h>
#include <netinet/if_ether.h>
#include <netinet/in.h>
#include <poll.h>

#include <algorithm>
#include <cstring>
#include <set>

#include "base/files/file.hpp"
#include "base/files/owned_descriptor.hpp"
#include "base/util/waiting.hpp"
#include "clients/volume/address/echo_count.hpp"

namespace quorate::volume {
namespace {

constexpr int kAddressProbes = 3;
constexpr std::chrono::milliseconds kAddressProbeTime{170};
constexpr int kClaimPollMs = 10;
// Receivers discard a message that may have passed a router.
constexpr int kNeighbourHopLimit = 255;

// A solicitation or an advertisement, with the option that has the sender's hardware address.
struct NeighbourMessage {
  nd_neighbor_advert head = {};
  std::uint8_t option = 0;
  // In units of eight bytes.
  std::uint8_t option_length = 1;
  MacAddress hardware = {};
};

enum class NeighbourCall : std::uint8_t { probe, announcement };

class NeighbourSocket {
 public:
  NeighbourSocket(const LocalNetwork& network, const IpAddress& address)
      : network_(network), address_(address) {}

  Result<void> open() {
    const bool is_open = address_.family == AF_INET ? open_arp() : open_icmp();
    if (is_open) return {};
    if (errno != EPERM && errno != EACCES) return file_error("use", network_.interface);
    return fail(ErrorCode::not_permitted, "--floating-ip requires root. Use sudo.");
  }

  Result<void> send(NeighbourCall call) const {
    if (address_.family == AF_INET ? send_arp(call) : send_icmp(call)) return {};
    return file_error("send on", network_.interface);
  }

  // Waits briefly for a packet. Returns what tells its sender from others if it claims the address.
  std::optional<MacAddress> receive_claim() const {
    pollfd source{socket_.get(), POLLIN, 0};
    if (::poll(&source, 1, kClaimPollMs) != 1) return std::nullopt;
    MacAddress sender{};
    if (address_.family == AF_INET) {
      ether_arp packet{};
      if (::recv(socket_.get(), &packet, sizeof(packet), MSG_DONTWAIT) != sizeof(packet) ||
          std::memcmp(packet.arp_spa, address_.bytes.data(), address_.size()) != 0)
        return std::nullopt;
      std::memcpy(sender.data(), packet.arp_sha, sender.size());
    } else {
      NeighbourMessage message;
      if (::recv(socket_.get(), &message, sizeof(message), MSG_DONTWAIT) <= 0 ||
          message.head.nd_na_type != ND_NEIGHBOR_ADVERT ||
          std::memcmp(&message.head.nd_na_target, address_.bytes.data(), address_.size()) != 0)
        return std::nullopt;
      sender = message.hardware;
    }
    return network_.own_hardware.contains(sender) ? std::nullopt : std::optional(sender);
  }

 private:
  sockaddr_ll broadcast() const {
    sockaddr_ll to{};
    to.sll_family = AF_PACKET;
    to.sll_protocol = htons(ETH_P_ARP);
    to.sll_ifindex = network_.index;
    to.sll_halen = ETH_ALEN;
    std::memset(to.sll_addr, UINT8_MAX, ETH_ALEN);
    return to;
  }

  bool open_arp() {
    socket_ = OwnedDescriptor(::socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    const sockaddr_ll own = broadcast();
    return socket_.is_open() &&
           ::bind(socket_.get(), reinterpret_cast<const sockaddr*>(&own), sizeof(own)) == 0;
  }

  bool open_icmp() {
    socket_ = OwnedDescriptor(::socket(AF_INET6, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_ICMPV6));
    const auto set = [this](int option, int value) {
      return ::setsockopt(socket_.get(), IPPROTO_IPV6, option, &value, sizeof(value)) == 0;
    };
    return socket_.is_open() && set(IPV6_MULTICAST_HOPS, kNeighbourHopLimit) &&
           set(IPV6_MULTICAST_LOOP, 0);
  }

  // A probe names no sender, so it changes no neighbour's cache.
  bool send_arp(NeighbourCall call) const {
    ether_arp packet{};
    packet.ea_hdr = {htons(ARPHRD_ETHER), htons(ETH_P_IP), ETH_ALEN, sizeof(in_addr),
                     htons(ARPOP_REQUEST)};
    std::memcpy(packet.arp_sha, network_.hardware.data(), ETH_ALEN);
    std::memcpy(packet.arp_tpa, address_.bytes.data(), address_.size());
    if (call == NeighbourCall::announcement)
      std::memcpy(packet.arp_spa, address_.bytes.data(), address_.size());
    return send_to(packet, broadcast());
  }

  bool send_icmp(NeighbourCall call) const {
    // These bytes of the address choose the group of its holders.
    constexpr std::size_t kFirstGroupByte = 13;
    const bool is_probe = call == NeighbourCall::probe;
    NeighbourMessage message{.hardware = network_.hardware};
    message.head.nd_na_type = is_probe ? ND_NEIGHBOR_SOLICIT : ND_NEIGHBOR_ADVERT;
    message.option = is_probe ? ND_OPT_SOURCE_LINKADDR : ND_OPT_TARGET_LINKADDR;
    if (!is_probe) message.head.nd_na_flags_reserved = ND_NA_FLAG_OVERRIDE;
    std::memcpy(&message.head.nd_na_target, address_.bytes.data(), address_.size());
    IpAddress group = *IpAddress::parse(is_probe ? "ff02::1:ff00:0" : "ff02::1");
    for (std::size_t at = kFirstGroupByte; is_probe && at < group.size(); ++at)
      group.bytes.at(at) = address_.bytes.at(at);
    sockaddr_in6 to{};
    to.sin6_family = AF_INET6;
    to.sin6_scope_id = static_cast<std::uint32_t>(network_.index);
    std::memcpy(&to.sin6_addr, group.bytes.data(), group.size());
    return send_to(message, to);
  }

  bool send_to(const auto& packet, const auto& to) const {
    return ::sendto(socket_.get(), &packet, sizeof(packet), MSG_DONTWAIT,
                    reinterpret_cast<const sockaddr*>(&to), sizeof(to)) == sizeof(packet);
  }

  const LocalNetwork& network_;
  const IpAddress& address_;
  OwnedDescriptor socket_;
};

}  // namespace

Result<void> announce_address(const LocalNetwork& network, const IpAddress& address) {
  NeighbourSocket socket(network, address);
  if (auto opened = socket.open(); !opened) return opened;
  return socket.send(NeighbourCall::announcement);
}

Result<std::size_t> count_holders(const LocalNetwork& network, const IpAddress& address) {
  NeighbourSocket socket(network, address);
  if (auto opened = socket.open(); !opened) return fail(opened);
  std::set<MacAddress> holders;
  for (int probe = 0; probe < kAddressProbes; ++probe) {
    if (auto sent = socket.send(NeighbourCall::probe); !sent) return fail(sent);
    poll_until(SteadyTime::clock::now() + kAddressProbeTime, {}, [&] {
      if (const std::optional<MacAddress> holder = socket.receive_claim()) holders.insert(*holder);
      return false;
    });
  }
  if (holders.size() <= 1 || address.family != AF_INET) return holders.size();
  return std::max<std::size_t>(count_echo_senders(network, address, holders), 1);
}

}  // namespace quorate::volume
