#include "clients/volume/address/interface_address.hpp"

#include <linux/rtnetlink.h>

#include <climits>
#include <cstring>

#include "base/files/file.hpp"
#include "base/files/owned_descriptor.hpp"

namespace quorate::volume {
namespace {

// The address comes last, because its size depends on its family.
struct AddressChange {
  nlmsghdr head = {};
  ifaddrmsg about = {};
  rtattr flags_head{RTA_LENGTH(sizeof(std::uint32_t)), IFA_FLAGS};
  std::uint32_t flags = IFA_F_NOPREFIXROUTE;
  rtattr times_head{RTA_LENGTH(sizeof(ifa_cacheinfo)), IFA_CACHEINFO};
  ifa_cacheinfo times = {};
  rtattr address_head{0, IFA_LOCAL};
  std::array<std::uint8_t, 16> address = {};
};

// If it returns false, errno says why.
bool change_address(AddressChange change, const LocalNetwork& network, const IpAddress& address) {
  change.head.nlmsg_len =
      static_cast<std::uint32_t>(sizeof(change) - change.address.size() + address.size());
  change.head.nlmsg_flags |= NLM_F_REQUEST | NLM_F_ACK;
  change.about.ifa_family = static_cast<std::uint8_t>(address.family);
  change.about.ifa_prefixlen = static_cast<std::uint8_t>(address.size() * CHAR_BIT);
  change.about.ifa_index = static_cast<std::uint32_t>(network.index);
  change.address_head.rta_len = static_cast<std::uint16_t>(RTA_LENGTH(address.size()));
  change.address = address.bytes;
  const OwnedDescriptor kernel(::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE));
  struct {
    nlmsghdr head;
    int error;
  } response{};
  // The kernel responds before send() returns.
  if (!kernel.is_open() || ::send(kernel.get(), &change, change.head.nlmsg_len, 0) < 0 ||
      ::recv(kernel.get(), &response, sizeof(response), MSG_DONTWAIT) != sizeof(response))
    return false;
  errno = response.head.nlmsg_type == NLMSG_ERROR ? -response.error : EPROTO;
  return errno == 0;
}

}  // namespace

Result<void> add_interface_address(const LocalNetwork& network, const IpAddress& address,
                                   std::chrono::seconds lifetime) {
  AddressChange change;
  change.head.nlmsg_type = RTM_NEWADDR;
  change.head.nlmsg_flags = NLM_F_CREATE | NLM_F_REPLACE;
  change.times.ifa_valid = static_cast<std::uint32_t>(lifetime.count());
  // IPv6 chooses a deprecated address for no connection. The lease replaces its duplicate check.
  if (address.family == AF_INET) {
    change.times.ifa_prefered = change.times.ifa_valid;
  } else {
    change.flags |= IFA_F_NODAD;
  }
  if (change_address(change, network, address)) return {};
  return file_error("add " + address.text() + " to", network.interface);
}

Result<void> remove_interface_address(const LocalNetwork& network, const IpAddress& address) {
  AddressChange change;
  change.head.nlmsg_type = RTM_DELADDR;
  if (change_address(change, network, address) || errno == EADDRNOTAVAIL || errno == ENODEV)
    return {};
  return file_error("remove " + address.text() + " from", network.interface);
}

}  // namespace quorate::volume
