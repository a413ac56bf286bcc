#include "clients/volume/gate/gate_tables.hpp"

#include <linux/if_ether.h>

#include <algorithm>
#include <array>

#include "clients/child/process_tree.hpp"

namespace quorate::volume {
namespace {

constexpr std::array<int, 2> kGateFamilies{NFPROTO_BRIDGE, NFPROTO_INET};
constexpr const char* kForeignSet = "foreign";
constexpr const char* kOwnSet = "own";
constexpr const char* kSealedSet = "sealed";
constexpr int kBeforeBrNetfilter = -100;
// It has none of the bits by which VPNs and proxies usually route.
constexpr std::uint32_t kHoldMark = 0x2000'0070;

NftRule with_source_in(const char* set, NftRule rule) {
  return rule.load(NFT_PAYLOAD_LL_HEADER, offsetof(ethhdr, h_source), ETH_ALEN).is_in(set);
}

NftRule of_protocol(std::uint16_t protocol) {
  return NftRule()
      .load(NFT_PAYLOAD_LL_HEADER, offsetof(ethhdr, h_proto), sizeof(protocol))
      .equals(bytes_of_value(htons(protocol)));
}

NftRule marked_packet() {
  return NftRule().load(NFT_META_MARK).equals(bytes_of_value(kHoldMark));
}

std::vector<NftRule> bridge_rules(const std::vector<NftRule>& exemptions) {
  std::vector<NftRule> rules{
      NftRule().load(NFT_META_IIFNAME).compare(NFT_CMP_NEQ, std::string(kPortPrefix)).accept(),
      NftRule().load(NFT_META_IIF).is_in(kForeignSet).accept(), of_protocol(ETH_P_ARP).accept()};
  rules.insert(rules.end(), exemptions.begin(), exemptions.end());
  rules.push_back(NftRule().go_to(kHoldChain));
  return rules;
}

// A packet that is held in a bridge still counts against its socket, which then sends only two with
// each commit. So those for the machine and beyond are left to the table of IP.
void add_bridge_chains(NftBatch& batch, const NftRule& hold) {
  const auto own_packet = [](std::uint16_t protocol) {
    return with_source_in(kOwnSet, of_protocol(protocol)).accept();
  };
  batch.choose_family(NFPROTO_BRIDGE);
  batch.add_chain(kHoldChain, std::nullopt, holding_rules(hold));
  // A bridge numbers these hooks as IP does.
  batch.add_chain("input", {{.number = NF_INET_LOCAL_IN, .priority = kBeforeBrNetfilter}},
                  bridge_rules({own_packet(ETH_P_IP), own_packet(ETH_P_IPV6)}));
  batch.add_chain("forward", {{.number = NF_INET_FORWARD, .priority = kBeforeBrNetfilter}},
                  bridge_rules({NftRule().load(NFT_META_OIF).is_in(kSealedSet).accept()}));
}

// With br_netfilter, the packets between two ports come by here as well.
void add_ip_chains(NftBatch& batch, const NftRule& hold) {
  const NftRule of_own = with_source_in(kOwnSet, {}).go_to(kHoldChain);
  const NftRule to_sealed = NftRule()
                                .load(NFT_PAYLOAD_LL_HEADER, offsetof(ethhdr, h_dest), ETH_ALEN)
                                .is_in(kSealedSet)
                                .accept();
  batch.choose_family(NFPROTO_INET);
  batch.add_chain(kHoldChain, std::nullopt, holding_rules(hold));
  batch.add_chain("input", {{.number = NF_INET_LOCAL_IN, .priority = kAfterFirewall}},
                  {marked_packet().go_to(kHoldChain), of_own});
  batch.add_chain("forward", {{.number = NF_INET_FORWARD, .priority = kAfterFirewall}},
                  {marked_packet().go_to(kHoldChain), to_sealed, of_own});
}

// The mark goes once all gates of the machine have seen it. A packet that still has it when it
// leaves the bridge has met none, as when somebody has switched br_netfilter off.
void add_chains_for_marks(NftBatch& batch) {
  const NftBatch::Hook late{.number = NF_INET_FORWARD, .priority = kAfterFirewall + 1};
  batch.choose_family(NFPROTO_INET);
  batch.add_chain("unmark", late, {marked_packet().set_mark(0)});
  batch.choose_family(NFPROTO_BRIDGE);
  batch.add_chain("unheld", late, {marked_packet().drop()});
}

bool has_br_netfilter() {
  return std::ranges::all_of(std::array{"iptables", "ip6tables"}, [](const std::string& family) {
    return child::line_after("/proc/sys/net/bridge/bridge-nf-call-" + family, "") == "1";
  });
}

}  // namespace

Result<GateTables> GateTables::reserve(std::uint16_t queue) {
  Result<NetlinkSocket> kernel = NetlinkSocket::open(NETLINK_NETFILTER);
  if (!kernel) return fail(kernel);
  GateTables tables(std::move(*kernel), queue);
  NftBatch batch(tables.name());
  for (const int family : kGateFamilies) {
    batch.choose_family(family);
    batch.add_table(NFT_TABLE_F_OWNER);
    batch.add_set(kOwnSet, NftBatch::Key::address);
    const bool is_bridge = family == NFPROTO_BRIDGE;
    batch.add_set(kSealedSet, is_bridge ? NftBatch::Key::port : NftBatch::Key::address);
    if (is_bridge) batch.add_set(kForeignSet, NftBatch::Key::port);
  }
  if (auto created = batch.commit(tables.kernel_); !created) return fail(created);
  return tables;
}

Result<void> GateTables::add_rules(QueueDialect dialect) {
  NftBatch batch(name());
  add_ip_chains(batch, queueing_rule(queue_, dialect));
  if (dialect == QueueDialect::nftables) {
    add_bridge_chains(batch, queueing_rule(queue_, dialect));
  } else if (has_br_netfilter()) {
    add_bridge_chains(batch, NftRule().set_mark(kHoldMark));
    add_chains_for_marks(batch);
  } else {
    return fail(ErrorCode::io_error, "neither nft_queue nor br_netfilter is in use");
  }
  return batch.commit(kernel_);
}

Result<void> GateTables::assign(const PortRoles& roles) {
  std::set<Element> wanted;
  for (const int port : roles.foreign)
    wanted.insert({.family = NFPROTO_BRIDGE, .set = kForeignSet, .key = bytes_of_value(port)});
  for (const auto& [port, address] : roles.own) {
    for (const int family : kGateFamilies) {
      wanted.insert({.family = family, .set = kOwnSet, .key = address});
      if (!roles.sealed.contains(port)) continue;
      wanted.insert({.family = family,
                     .set = kSealedSet,
                     .key = family == NFPROTO_BRIDGE ? bytes_of_value(port) : address});
    }
  }
  NftBatch batch(name());
  for (const Element& each : elements_) {
    batch.choose_family(each.family);
    if (!wanted.contains(each)) batch.remove_element(each.set, each.key);
  }
  for (const Element& each : wanted) {
    batch.choose_family(each.family);
    if (!elements_.contains(each)) batch.add_element(each.set, each.key);
  }
  Result<void> changed = batch.commit(kernel_);
  if (changed) elements_ = std::move(wanted);
  return changed;
}

}  // namespace quorate::volume
