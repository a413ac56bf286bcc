#include "clients/volume/address/ip_address.hpp"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <linux/if_packet.h>
#include <net/if.h>
#include <net/if_arp.h>

#include <algorithm>
#include <climits>
#include <cstring>
#include <map>
#include <memory>
#include <vector>

#include "base/files/file.hpp"
#include "clients/volume/address/direct_route.hpp"

namespace quorate::volume {
namespace {

// RFC 4291, section 2.5.1.
constexpr std::size_t kIpv6LanPrefixBits = 64;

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

// Those that are up.
struct Interfaces {
  // Only Ethernet and Wi-Fi, by name.
  std::map<std::string, LocalNetwork> links;
  std::vector<InterfaceAddress> addresses;
};

Result<Interfaces> list_interfaces(int family) {
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0) return file_error("list", "the network interfaces");
  const std::unique_ptr<ifaddrs, decltype(&freeifaddrs)> all(first, freeifaddrs);
  Interfaces own;
  for (const ifaddrs* each = first; each != nullptr; each = each->ifa_next) {
    if (each->ifa_addr == nullptr || (each->ifa_flags & IFF_UP) == 0) continue;
    // An alias has a label such as eth0:1.
    const std::string name(each->ifa_name, std::strcspn(each->ifa_name, ":"));
    if (each->ifa_addr->sa_family == AF_PACKET) {
      const auto* const link = reinterpret_cast<const sockaddr_ll*>(each->ifa_addr);
      if (link->sll_hatype != ARPHRD_ETHER) continue;
      LocalNetwork& network =
          own.links[name] = {.interface = name,
                             .index = link->sll_ifindex,
                             .has_carrier = (each->ifa_flags & IFF_RUNNING) != 0};
      std::memcpy(network.hardware.data(), link->sll_addr, network.hardware.size());
    } else if (each->ifa_addr->sa_family == family && each->ifa_netmask != nullptr) {
      own.addresses.push_back({.interface = name,
                               .address = ip_address_in(each->ifa_addr, family),
                               .mask = ip_address_in(each->ifa_netmask, family)});
    }
  }
  return own;
}

IpAddress mask_of_prefix(int family, std::size_t bits) {
  IpAddress mask{.family = family};
  for (std::size_t bit = 0; bit < bits; ++bit)
    mask.bytes.at(bit / CHAR_BIT) |=
        static_cast<std::uint8_t>(1U << (CHAR_BIT - 1 - bit % CHAR_BIT));
  return mask;
}

// Returns an address of this machine, with the mask of a network that has the floating one too.
std::optional<InterfaceAddress> choose_network(const Interfaces& own, const IpAddress& floating) {
  const std::optional<DirectRoute> route = find_direct_route(floating);
  std::optional<InterfaceAddress> chosen;
  for (InterfaceAddress each : own.addresses) {
    const auto link = own.links.find(each.interface);
    if (link == own.links.end() || each.address == floating) continue;
    const bool is_routed = route && route->interface_index == link->second.index;
    // DHCPv6 gives an address without its network. A router may announce that, but need not.
    if (each.is_single() && (is_routed || floating.family == AF_INET6))
      each.mask =
          mask_of_prefix(floating.family, is_routed ? route->prefix_bits : kIpv6LanPrefixBits);
    if (!each.covers(floating)) continue;
    if (is_routed) return each;
    if (!chosen || (link->second.has_carrier && !own.links.at(chosen->interface).has_carrier))
      chosen = each;
  }
  return chosen;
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
  const Result<Interfaces> own = list_interfaces(address.family);
  if (!own) return fail(own);
  const auto same = std::ranges::find(own->addresses, address, &InterfaceAddress::address);
  if (same != own->addresses.end() && !same->is_single())
    return refuse("is this machine's own. Choose one that no machine has.");
  const std::optional<InterfaceAddress> around = choose_network(*own, address);
  if (!around) {
    return refuse(
        "is in no local network of this machine. A floating address requires one LAN for all "
        "hosts. Elsewhere, use --on-takeover.");
  }
  if (around->has_host_bits(address, 0) ||
      (address.family == AF_INET && around->has_host_bits(address, UINT8_MAX)))
    return refuse("stands for the whole network of " + around->interface + ".");
  LocalNetwork network = own->links.at(around->interface);
  network.own_address = around->address;
  network.has_address = same != own->addresses.end();
  for (const auto& [name, link] : own->links) network.own_hardware.insert(link.hardware);
  return network;
}

}  // namespace quorate::volume
