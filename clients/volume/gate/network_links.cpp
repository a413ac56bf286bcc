#include "clients/volume/gate/network_links.hpp"

#include <linux/rtnetlink.h>
#include <net/if.h>
#include <sched.h>
#include <sys/stat.h>

#include <array>
#include <future>

#include "base/files/file.hpp"

namespace quorate::volume {
namespace {

// A change of the links interrupts their listing.
constexpr int kMaxLinkListings = 50;

NetworkLink network_link_in(std::string_view body) {
  NetlinkAttributes fields = netlink_attributes_in(body.substr(sizeof(ifinfomsg)));
  const auto text = [](std::string_view bytes) {
    return std::string(bytes.substr(0, bytes.find('\0')));
  };
  NetlinkAttributes about = netlink_attributes_in(fields[IFLA_LINKINFO]);
  NetworkLink link{.index = value_of_bytes<ifinfomsg>(body).ifi_index,
                   .name = text(fields[IFLA_IFNAME]),
                   .kind = text(about[IFLA_INFO_KIND]),
                   .address = std::string(fields[IFLA_ADDRESS]),
                   .has_bridge = text(about[IFLA_INFO_SLAVE_KIND]) == "bridge",
                   .peer = value_of_bytes<int>(fields[IFLA_LINK])};
  if (fields.contains(IFLA_LINK_NETNSID))
    link.peer_network = value_of_bytes<int>(fields[IFLA_LINK_NETNSID]);
  return link;
}

}  // namespace

Result<std::vector<NetworkLink>> list_links() {
  Result<NetlinkSocket> kernel = NetlinkSocket::open(NETLINK_ROUTE);
  if (!kernel) return fail(kernel);
  const std::array request{NetlinkRequest(RTM_GETLINK, NLM_F_DUMP, bytes_of_value(ifinfomsg{}))};
  for (int listing = 1;; ++listing) {
    std::vector<NetworkLink> links;
    const Result<void> listed = kernel->ask(
        request, [&links](int, std::string_view body) { links.push_back(network_link_in(body)); });
    if (listed) return links;
    if (listing == kMaxLinkListings) return fail(listed);
  }
}

Result<void> in_network_of(pid_t process, const std::function<void()>& work) {
  const File network("/proc/" + std::to_string(process) + "/ns/net", O_RDONLY);
  if (!network.is_open() && (errno == ENOENT || errno == ESRCH || errno == EACCES)) return {};
  struct stat its = {};
  struct stat own = {};
  if (::fstat(network.descriptor(), &its) != 0 || ::stat("/proc/thread-self/ns/net", &own) != 0)
    return file_error("open", "the network of a container");
  if (its.st_ino == own.st_ino) return {};
  const auto enter_and_work = [&]() -> Result<void> {
    if (::setns(network.descriptor(), CLONE_NEWNET) != 0)
      return file_error("enter", "the network of a container");
    work();
    return {};
  };
  return std::async(std::launch::async, enter_and_work).get();
}

Result<void> sever_ports(const Ports& ports) {
  if (ports.empty()) return {};
  const Result<std::vector<NetworkLink>> links = list_links();
  if (!links) return fail(links);
  std::set<std::optional<int>> networks;
  for (const NetworkLink& each : *links) {
    if (ports.contains(each.index) && each.peer_network) networks.insert(each.peer_network);
  }
  std::vector<NetlinkRequest> requests;
  for (const NetworkLink& each : *links) {
    if (!each.is_port() || !networks.contains(each.peer_network)) continue;
    ifinfomsg down{};
    down.ifi_index = each.index;
    down.ifi_change = IFF_UP;
    requests.emplace_back(RTM_SETLINK, 0, bytes_of_value(down));
  }
  if (requests.empty()) return {};
  Result<NetlinkSocket> kernel = NetlinkSocket::open(NETLINK_ROUTE);
  // The kernel takes each by itself, and refuses those that Docker has removed meanwhile.
  return kernel ? kernel->send(requests) : fail(kernel);
}

}  // namespace quorate::volume
