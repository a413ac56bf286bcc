// The rules that all tables of the gate share.
#pragma once

#include "clients/volume/gate/nft_batch.hpp"

namespace quorate::volume {

enum class QueueDialect : std::uint8_t {
  nftables,
  // It cannot queue in a bridge. So the gate marks the packets there, and requires br_netfilter.
  iptables,
};

inline constexpr const char* kHoldChain = "hold";
inline constexpr int kAfterFirewall = 500;

// At random, among those that other programs hardly use.
std::uint16_t choose_queue_number();
inline std::string name_of_gate_tables(std::uint16_t queue) {
  return "quorate-" + std::to_string(queue);
}

// Of FIN, SYN, RST and ACK, the packet has exactly these.
NftRule tcp_with_flags(std::uint8_t flags);
NftRule queueing_rule(std::uint16_t queue, QueueDialect dialect);
// SYN-ACKs, empty ACKs and the discovery of neighbours pass, since they tell nothing of an
// application. `last` gets the rest.
std::vector<NftRule> holding_rules(const NftRule& last);

}  // namespace quorate::volume
