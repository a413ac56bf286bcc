#include "clients/volume/address/direct_route.hpp"

#include <linux/rtnetlink.h>

#include <climits>
#include <cstring>

#include "base/files/owned_descriptor.hpp"

namespace quorate::volume {
namespace {

constexpr std::size_t kMaxRouteAttributeBytes = 1'024;
constexpr std::uint8_t kMaxNeighboursTried = 7;

// The address comes last, because its size depends on its family.
struct RouteRequest {
  nlmsghdr head = {};
  rtmsg about = {};
  rtattr address_head{0, RTA_DST};
  std::array<std::uint8_t, 16> address = {};
};

struct RouteResponse {
  nlmsghdr head = {};
  rtmsg about = {};
  std::array<char, kMaxRouteAttributeBytes> attributes = {};
};

std::optional<RouteResponse> ask_for_route(const IpAddress& address) {
  RouteRequest request{.address = address.bytes};
  request.head.nlmsg_len =
      static_cast<std::uint32_t>(sizeof(request) - request.address.size() + address.size());
  request.head.nlmsg_type = RTM_GETROUTE;
  request.head.nlmsg_flags = NLM_F_REQUEST;
  request.about.rtm_family = static_cast<std::uint8_t>(address.family);
  request.about.rtm_dst_len = static_cast<std::uint8_t>(address.size() * CHAR_BIT);
  request.about.rtm_flags = RTM_F_FIB_MATCH;
  request.address_head.rta_len = static_cast<std::uint16_t>(RTA_LENGTH(address.size()));
  const OwnedDescriptor kernel(::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE));
  RouteResponse response;
  // The kernel responds before send() returns.
  if (!kernel.is_open() || ::send(kernel.get(), &request, request.head.nlmsg_len, 0) < 0 ||
      ::recv(kernel.get(), &response, sizeof(response), MSG_DONTWAIT) < 0 ||
      response.head.nlmsg_type != RTM_NEWROUTE)
    return std::nullopt;
  return response;
}

// Zeros follow the last attribute.
std::optional<DirectRoute> direct_route_in(const RouteResponse& response) {
  DirectRoute route{.prefix_bits = response.about.rtm_dst_len};
  rtattr head{};
  for (std::size_t at = 0; at + RTA_LENGTH(sizeof(int)) <= response.attributes.size();
       at += RTA_ALIGN(head.rta_len)) {
    std::memcpy(&head, &response.attributes.at(at), sizeof(head));
    if (head.rta_len < sizeof(head)) break;
    if (head.rta_type == RTA_GATEWAY || head.rta_type == RTA_VIA) return std::nullopt;
    if (head.rta_type == RTA_OIF)
      std::memcpy(&route.interface_index, &response.attributes.at(at + sizeof(head)), sizeof(int));
  }
  if (route.interface_index == 0 || route.prefix_bits == 0) return std::nullopt;
  return route;
}

}  // namespace

// The address itself, and some next to it, may be this machine's, or stand for the network.
std::optional<DirectRoute> find_direct_route(const IpAddress& address) {
  for (std::uint8_t flipped = 0; flipped <= kMaxNeighboursTried; ++flipped) {
    IpAddress neighbour = address;
    neighbour.bytes.at(address.size() - 1) ^= flipped;
    const std::optional<RouteResponse> response = ask_for_route(neighbour);
    if (!response) break;
    // IPv6 may give an address of this machine a route of its own.
    if (response->about.rtm_type == RTN_UNICAST &&
        response->about.rtm_dst_len < address.size() * CHAR_BIT)
      return direct_route_in(*response);
  }
  return std::nullopt;
}

}  // namespace quorate::volume
