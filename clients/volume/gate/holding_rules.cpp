#include "clients/volume/gate/holding_rules.hpp"

#include <linux/if_ether.h>
#include <netinet/icmp6.h>
#include <netinet/ip.h>
#include <netinet/ip6.h>
#include <netinet/tcp.h>

#include <array>
#include <random>

namespace quorate::volume {
namespace {

constexpr std::uint16_t kFirstQueueNumber = 32'768;
// In words: without options, with timestamps, and with one block of SACK as well.
constexpr std::array<std::uint8_t, 3> kUsualTcpHeaderSizes{5, 8, 11};
constexpr std::uint32_t kTcpHeaderSizeField = 12;
constexpr std::uint8_t kTcpControlFlags = TH_FIN | TH_SYN | TH_RST | TH_ACK;

}  // namespace

std::uint16_t choose_queue_number() {
  std::random_device random;
  return std::uniform_int_distribution<std::uint16_t>(kFirstQueueNumber)(random);
}

NftRule queueing_rule(std::uint16_t queue, QueueDialect dialect) {
  return dialect == QueueDialect::nftables ? NftRule().queue(queue)
                                           : NftRule().queue_as_iptables(queue);
}

NftRule tcp_with_flags(std::uint8_t flags) {
  return NftRule()
      .load(NFT_META_L4PROTO)
      .equals(bytes_of_value(std::uint8_t{IPPROTO_TCP}))
      .load(NFT_PAYLOAD_TRANSPORT_HEADER, kTcpHeaderSizeField + 1, 1)
      .mask(bytes_of_value(kTcpControlFlags))
      .equals(bytes_of_value(flags));
}

std::vector<NftRule> holding_rules(const NftRule& last) {
  std::vector<NftRule> rules{tcp_with_flags(TH_SYN | TH_ACK).accept()};
  for (const int type : {ND_NEIGHBOR_SOLICIT, ND_NEIGHBOR_ADVERT}) {
    rules.push_back(NftRule()
                        .load(NFT_META_L4PROTO)
                        .equals(bytes_of_value(std::uint8_t{IPPROTO_ICMPV6}))
                        .load(NFT_PAYLOAD_TRANSPORT_HEADER, 0, 1)
                        .equals(bytes_of_value(static_cast<std::uint8_t>(type)))
                        .accept());
  }
  for (const auto& [protocol, ip_bytes] :
       {std::pair(ETH_P_IP, sizeof(iphdr)), std::pair(ETH_P_IPV6, sizeof(ip6_hdr))}) {
    for (const std::uint8_t words : kUsualTcpHeaderSizes) {
      rules.push_back(
          tcp_with_flags(TH_ACK)
              .load(NFT_META_LEN)
              .equals(bytes_of_value(static_cast<std::uint32_t>(ip_bytes + (words * 4UL))))
              .load(NFT_META_PROTOCOL)
              .equals(bytes_of_value(htons(static_cast<std::uint16_t>(protocol))))
              .load(NFT_PAYLOAD_TRANSPORT_HEADER, kTcpHeaderSizeField, 1)
              .mask("\xf0")
              .equals(bytes_of_value(static_cast<std::uint8_t>(words << 4)))
              .accept());
    }
  }
  rules.push_back(last);
  return rules;
}

}  // namespace quorate::volume
