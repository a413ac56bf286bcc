#include "clients/volume/address/ip_address.hpp"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <linux/if_packet.h>
#include <net/if.h>
#include <net/if_arp.h>

#include <algorithm>
#include <cstring>
#include <map>
#include <memory>
#include <vector>

#include "core/storage/file.hpp"

namespace quorate::volume {
namespace {

struct InterfaceAddress {
  std::string interface;
  IpAddress address;
  IpAddress mask;

  // Whether all bits of `other` outside the mask equal those of this byte.
  bool has_host_bits(const IpAddress& other, std::uint8_t bits) const {
    for (std::size_t at = 0; at < address.size(); ++at) {
      if (((other.bytes.at(at) ^ bits) & ~mask.bytes.at(at)) != 0) return false;
    }
    return true;
  }
  bool is_single() const { return has_host_bits({}, UINT8_MAX); }
  bool covers(const IpAddress& other) const {
    for (std::size_t at = 0; at < address.size(); ++at) {
      if (((other.bytes.at(at) ^ address.bytes.at(at)) & mask.bytes.at(at)) != 0) return false;
    }
    return true;
  }
};

IpAddress ip_address_in(const sockaddr* given, int family) {
  IpAddress address{.family = family};
  const void* const bytes =
      family == AF_INET
          ? static_cast<const void*>(&reinterpret_cast<const sockaddr_in*>(given)->sin_addr)
          : &reinterpret_cast<const sockaddr_in6*>(given)->sin6_addr;
  std::memcpy(address.bytes.data(), bytes, address.size());
  return address;
}

}  // namespace

std::optional<IpAddress> IpAddress::parse(const std::string& text) {
  IpAddress address{.family = text.contains(':') ? AF_INET6 : AF_INET};
  if (::inet_pton(address.family, text.c_str(), address.bytes.data()) != 1) return std::nullopt;
  return address;
}

std::string IpAddress::text() const {
  std::array<char, INET6_ADDRSTRLEN> written{};
  ::inet_ntop(family, bytes.data(), written.data(), written.size());
  return written.data();
}

Result<LocalNetwork> find_local_network(const IpAddress& address) {
  const auto refuse = [&address](const std::string& why) {
    return fail(ErrorCode::precondition_failed, "The address " + address.text() + " " + why);
  };
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0) return file_error("list", "the network interfaces");
  const std::unique_ptr<ifaddrs, decltype(&freeifaddrs)> all(first, freeifaddrs);
  std::map<std::string, LocalNetwork> links;
  std::vector<InterfaceAddress> own;
  for (const ifaddrs* each = first; each != nullptr; each = each->ifa_next) {
    if (each->ifa_addr == nullptr || (each->ifa_flags & IFF_UP) == 0) continue;
    // An alias has a label such as eth0:1.
    const std::string name(each->ifa_name, std::strcspn(each->ifa_name, ":"));
    if (each->ifa_addr->sa_family == AF_PACKET) {
      const auto* const link = reinterpret_cast<const sockaddr_ll*>(each->ifa_addr);
      if (link->sll_hatype != ARPHRD_ETHER) continue;
      LocalNetwork& network = links[name] = {.interface = name, .index = link->sll_ifindex};
      std::memcpy(network.hardware.data(), link->sll_addr, network.hardware.size());
    } else if (each->ifa_addr->sa_family == address.family && each->ifa_netmask != nullptr) {
      own.push_back({.interface = name,
                     .address = ip_address_in(each->ifa_addr, address.family),
                     .mask = ip_address_in(each->ifa_netmask, address.family)});
    }
  }
  const auto same = std::ranges::find(own, address, &InterfaceAddress::address);
  if (same != own.end() && !same->is_single())
    return refuse("is this machine's own. Choose one that no machine has.");
  const auto around = std::ranges::find_if(own, [&](const InterfaceAddress& each) {
    return !each.is_single() && each.covers(address) && links.contains(each.interface);
  });
  if (around == own.end()) {
    return refuse(
        "is in no local network of this machine. A floating address requires one LAN for all "
        "hosts. Elsewhere, use --on-takeover.");
  }
  if (around->has_host_bits(address, 0) ||
      (address.family == AF_INET && around->has_host_bits(address, UINT8_MAX)))
    return refuse("stands for the whole network of " + around->interface + ".");
  LocalNetwork network = links.at(around->interface);
  network.has_address = same != own.end();
  return network;
}

}  // namespace quorate::volume
