#include "clients/volume/gate/gate_probe.hpp"

#include <linux/if_ether.h>
#include <linux/rtnetlink.h>
#include <linux/veth.h>
#include <net/if.h>
#include <netinet/in.h>
#include <netpacket/packet.h>
#include <sched.h>

#include <fstream>
#include <future>

#include "base/files/file.hpp"
#include "base/files/owned_descriptor.hpp"
#include "base/util/waiting.hpp"
#include "clients/volume/gate/packet_queue.hpp"

namespace quorate::volume {
namespace {

using namespace std::string_view_literals;

constexpr std::uint16_t kProbeQueue = 1;
constexpr std::uint16_t kProbeUdpPort = 9;
constexpr int kProbeBridge = 10;
// The other end of each has the next index.
constexpr int kProbePort = 11;
constexpr int kProbeNeighbourPort = 13;
constexpr std::chrono::seconds kMaxProbeTime{2};
// A busy kernel passes a packet on only after the call that has sent it.
constexpr std::chrono::milliseconds kProbePause{2};
// A broadcast of UDP from 0.0.0.0, which a machine accepts without having an address.
constexpr std::string_view kProbeFrame =
    "\xff\xff\xff\xff\xff\xff\x02\0\0\0\0\x01\x08\0"
    "\x45\0\0\x1c\0\0\0\0\x40\x11\x7a\xd2\0\0\0\0\xff\xff\xff\xff"
    "\0\x09\0\x09\0\x08\0\0"sv;

std::string head_of_link(int index, unsigned flags) {
  ifinfomsg head{};
  head.ifi_index = index;
  head.ifi_flags = head.ifi_change = flags;
  return bytes_of_value(head);
}

Result<void> create_probe_links() {
  // Nothing else may send.
  std::ofstream("/proc/sys/net/ipv6/conf/default/disable_ipv6") << 1;
  NetlinkRequest bridge(RTM_NEWLINK, NLM_F_CREATE, head_of_link(kProbeBridge, IFF_UP));
  bridge.nest(IFLA_LINKINFO, [&] { bridge.put_text(IFLA_INFO_KIND, "bridge"); });
  std::vector requests{bridge};
  for (const int port : {kProbePort, kProbeNeighbourPort}) {
    NetlinkRequest veth(RTM_NEWLINK, NLM_F_CREATE, head_of_link(port, IFF_UP));
    veth.put(IFLA_MASTER, bytes_of_value(kProbeBridge)).nest(IFLA_LINKINFO, [&] {
      veth.put_text(IFLA_INFO_KIND, "veth").nest(IFLA_INFO_DATA, [&] {
        veth.put(VETH_INFO_PEER, head_of_link(port + 1, 0));
      });
    });
    requests.push_back(veth);
    requests.emplace_back(RTM_SETLINK, 0, head_of_link(port + 1, IFF_UP));
  }
  Result<NetlinkSocket> kernel = NetlinkSocket::open(NETLINK_ROUTE);
  return kernel ? kernel->ask(requests) : fail(kernel);
}

template <typename Place>
OwnedDescriptor socket_at(int family, int type, const Place& place) {
  OwnedDescriptor socket(::socket(family, type | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  const bool is_bound =
      socket.is_open() &&
      ::bind(socket.get(), reinterpret_cast<const sockaddr*>(&place), sizeof(place)) == 0;
  return is_bound ? std::move(socket) : OwnedDescriptor();
}

OwnedDescriptor socket_behind_port(int port) {
  sockaddr_ll link{};
  link.sll_family = AF_PACKET;
  link.sll_protocol = htons(ETH_P_IP);
  link.sll_ifindex = port + 1;
  return socket_at(AF_PACKET, SOCK_RAW, link);
}

OwnedDescriptor socket_of_machine() {
  sockaddr_in place{};
  place.sin_family = AF_INET;
  place.sin_port = htons(kProbeUdpPort);
  OwnedDescriptor socket = socket_at(AF_INET, SOCK_DGRAM, place);
  if (socket.is_open())
    ::setsockopt(socket.get(), SOL_SOCKET, SO_BINDTOIFINDEX, &kProbeBridge, sizeof(int));
  return socket;
}

bool takes_packets(const OwnedDescriptor& socket) {
  bool has_any = false;
  while (::recv(socket.get(), nullptr, 0, 0) >= 0) has_any = true;
  return has_any;
}

// A packet must reach the machine and a neighbour, but only once it is released.
bool holds_a_probe(PacketQueue& queue) {
  const OwnedDescriptor sender = socket_behind_port(kProbePort);
  const OwnedDescriptor neighbour = socket_behind_port(kProbeNeighbourPort);
  const OwnedDescriptor machine = socket_of_machine();
  if (!sender.is_open() || !neighbour.is_open() || !machine.is_open()) return false;
  const auto send = [&sender] {
    ::send(sender.get(), kProbeFrame.data(), kProbeFrame.size(), 0);
    std::this_thread::sleep_for(kProbePause);
  };
  const auto arrives = [&] {
    send();
    for (QueuedPackets held; !(held = queue.read()).connections.empty();) {
      queue.release_up_to(held.last_id);
      std::this_thread::sleep_for(kProbePause);
    }
    const bool is_at_machine = takes_packets(machine);
    return takes_packets(neighbour) && is_at_machine;
  };
  if (!poll_until(SteadyTime::clock::now() + kMaxProbeTime, {}, arrives)) return false;
  send();
  return !takes_packets(machine) && !takes_packets(neighbour);
}

Result<QueueDialect> probe_in_new_network() {
  const auto lacks = [](const std::string& what, const Error& why) {
    return fail(ErrorCode::io_error, "the kernel offers no " + what + " (" + why.message + ")");
  };
  if (::unshare(CLONE_NEWNET) != 0) return lacks("networks", file_error("create", "one").error());
  if (auto created = create_probe_links(); !created) return lacks("bridges", created.error());
  Result<GateTables> tables = GateTables::reserve(kProbeQueue);
  if (!tables) return lacks("nftables for bridges", tables.error());
  Result<PacketQueue> queue = PacketQueue::open(kProbeQueue);
  if (!queue) return lacks("queue of packets", queue.error());
  const QueueDialect dialect =
      tables->add_rules(QueueDialect::nftables) ? QueueDialect::nftables : QueueDialect::iptables;
  if (dialect == QueueDialect::iptables) {
    if (auto added = tables->add_rules(dialect); !added)
      return lacks("rule that queues packets", added.error());
  }
  const PortRoles known{.own = {{kProbePort, std::string(kProbeFrame.substr(6, 6))}}};
  if (holds_a_probe(*queue) && tables->assign(known) && holds_a_probe(*queue)) return dialect;
  return fail(ErrorCode::io_error, "the kernel has not held a packet for a test");
}

}  // namespace

Result<QueueDialect> probe_packet_gate() {
  return std::async(std::launch::async, probe_in_new_network).get();
}

}  // namespace quorate::volume
