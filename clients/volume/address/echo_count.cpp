#include "clients/volume/address/echo_count.hpp"

#include <linux/if_packet.h>
#include <net/ethernet.h>
#include <netinet/ip.h>
#include <netinet/ip_icmp.h>
#include <poll.h>

#include <bit>
#include <cstring>
#include <numeric>

#include "base/files/owned_descriptor.hpp"
#include "base/util/random_number.hpp"
#include "base/util/waiting.hpp"

namespace quorate::volume {
namespace {

constexpr std::chrono::milliseconds kEchoTime{300};
constexpr int kEchoPollMs = 10;

struct EchoPacket {
  iphdr ip = {};
  icmphdr icmp = {};
};

// RFC 1071.
template <typename Header>
std::uint16_t internet_checksum(const Header& header) {
  const auto words = std::bit_cast<std::array<std::uint16_t, sizeof(Header) / 2>>(header);
  std::uint32_t sum = std::accumulate(words.begin(), words.end(), 0U);
  while (sum > UINT16_MAX) sum = (sum & UINT16_MAX) + sum / (UINT16_MAX + 1U);
  return static_cast<std::uint16_t>(~sum);
}

EchoPacket echo_request(const IpAddress& from, const IpAddress& to) {
  EchoPacket packet;
  packet.ip.version = IPVERSION;
  packet.ip.ihl = sizeof(iphdr) / sizeof(std::uint32_t);
  packet.ip.tot_len = htons(sizeof(packet));
  packet.ip.ttl = 1;
  packet.ip.protocol = IPPROTO_ICMP;
  std::memcpy(&packet.ip.saddr, from.bytes.data(), sizeof(packet.ip.saddr));
  std::memcpy(&packet.ip.daddr, to.bytes.data(), sizeof(packet.ip.daddr));
  packet.ip.check = internet_checksum(packet.ip);
  packet.icmp.type = ICMP_ECHO;
  packet.icmp.un.echo.id = static_cast<std::uint16_t>(random_number());
  packet.icmp.checksum = internet_checksum(packet.icmp);
  return packet;
}

bool is_echo_of(const EchoPacket& request, const EchoPacket& packet) {
  return packet.ip.saddr == request.ip.daddr && packet.ip.protocol == IPPROTO_ICMP &&
         packet.icmp.type == ICMP_ECHOREPLY && packet.icmp.un.echo.id == request.icmp.un.echo.id;
}

}  // namespace

std::size_t count_echo_senders(const LocalNetwork& network, const IpAddress& address,
                               const std::set<MacAddress>& interfaces) {
  // It is not bound, because a response may arrive at another interface of this machine.
  const OwnedDescriptor socket(::socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, htons(ETH_P_IP)));
  const EchoPacket request = echo_request(network.own_address, address);
  sockaddr_ll link{};
  link.sll_family = AF_PACKET;
  link.sll_protocol = htons(ETH_P_IP);
  link.sll_ifindex = network.index;
  link.sll_halen = ETH_ALEN;
  for (const MacAddress& each : interfaces) {
    std::memcpy(link.sll_addr, each.data(), each.size());
    ::sendto(socket.get(), &request, sizeof(request), MSG_DONTWAIT,
             reinterpret_cast<const sockaddr*>(&link), sizeof(link));
  }
  std::set<MacAddress> senders;
  poll_until(SteadyTime::clock::now() + kEchoTime, {}, [&] {
    pollfd source{socket.get(), POLLIN, 0};
    EchoPacket packet;
    socklen_t size = sizeof(link);
    if (::poll(&source, 1, kEchoPollMs) == 1 &&
        ::recvfrom(socket.get(), &packet, sizeof(packet), MSG_DONTWAIT,
                   reinterpret_cast<sockaddr*>(&link), &size) == sizeof(packet) &&
        is_echo_of(request, packet)) {
      MacAddress sender{};
      std::memcpy(sender.data(), link.sll_addr, sender.size());
      senders.insert(sender);
    }
    return false;
  });
  return senders.size();
}

}  // namespace quorate::volume
