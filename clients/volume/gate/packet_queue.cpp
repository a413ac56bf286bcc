#include "clients/volume/gate/packet_queue.hpp"

#include <arpa/inet.h>
// The kernel's headers must follow that of the C library.
#include <linux/netfilter.h>
#include <linux/netfilter/nfnetlink_queue.h>

#include <algorithm>
#include <array>
#include <tuple>

namespace quorate::volume {
namespace {

// Each can have 64 KiB, but TCP sends no more than its windows allow.
constexpr std::uint32_t kMaxQueuedPackets = 8'192;
constexpr int kMaxPacketsAtOnce = 256;
// Up to the ports, also behind a header of IPv6.
constexpr std::uint32_t kCopiedPacketBytes = 44;

// It needs to be right only for most packets.
std::size_t connection_of(std::string_view packet) {
  const bool is_ipv6 = value_of_bytes<std::uint8_t>(packet) >> 4 == 6;
  packet.remove_prefix(std::min<std::size_t>(packet.size(), is_ipv6 ? 8 : 12));
  return std::hash<std::string_view>()(packet.substr(0, is_ipv6 ? 36 : 12));
}

}  // namespace

NetlinkRequest PacketQueue::request(int type) const {
  const nfgenmsg head{.nfgen_family = AF_UNSPEC, .version = NFNETLINK_V0, .res_id = htons(number_)};
  return {NFNL_SUBSYS_QUEUE << 8 | type, 0, bytes_of_value(head)};
}

Result<PacketQueue> PacketQueue::open(std::uint16_t number) {
  Result<NetlinkSocket> kernel = NetlinkSocket::open(NETLINK_NETFILTER);
  if (!kernel) return fail(kernel);
  PacketQueue queue(std::move(*kernel), number);
  const nfqnl_msg_config_cmd bind{.command = NFQNL_CFG_CMD_BIND, ._pad = 0, .pf = 0};
  const nfqnl_msg_config_params copying{.copy_range = htonl(kCopiedPacketBytes),
                                        .copy_mode = NFQNL_COPY_PACKET};
  // Without the flag, the kernel would cut each large packet into segments first.
  const std::array settings{queue.request(NFQNL_MSG_CONFIG)
                                .put(NFQA_CFG_CMD, bytes_of_value(bind))
                                .put(NFQA_CFG_PARAMS, bytes_of_value(copying))
                                .put_big_endian(NFQA_CFG_QUEUE_MAXLEN, kMaxQueuedPackets)
                                .put_big_endian(NFQA_CFG_FLAGS, NFQA_CFG_F_GSO)
                                .put_big_endian(NFQA_CFG_MASK, NFQA_CFG_F_GSO)};
  if (auto bound = queue.kernel_.ask(settings); !bound) return fail(bound);
  return queue;
}

// An error tells only of packets that the kernel has dropped.
QueuedPackets PacketQueue::read() {
  QueuedPackets packets;
  const NetlinkSocket::Reader add = [&packets](int type, std::string_view body) {
    if (NFNL_MSG_TYPE(type) != NFQNL_MSG_PACKET) return;
    NetlinkAttributes fields = netlink_attributes_in(body.substr(sizeof(nfgenmsg)));
    packets.last_id = ntohl(value_of_bytes<std::uint32_t>(fields[NFQA_PACKET_HDR]));
    packets.connections.push_back(connection_of(fields[NFQA_PAYLOAD]));
  };
  for (int count = 0; count < kMaxPacketsAtOnce && kernel_.receive(add).value_or(true);) ++count;
  return packets;
}

void PacketQueue::release_up_to(std::uint32_t id) {
  const nfqnl_msg_verdict_hdr verdict{.verdict = htonl(NF_ACCEPT), .id = htonl(id)};
  std::ignore = kernel_.send(
      std::array{request(NFQNL_MSG_VERDICT_BATCH).put(NFQA_VERDICT_HDR, bytes_of_value(verdict))});
}

}  // namespace quorate::volume
