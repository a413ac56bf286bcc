#include "clients/volume/gate/nft_batch.hpp"

#include <arpa/inet.h>
#include <linux/if_ether.h>
#include <linux/netfilter/nf_tables_compat.h>
#include <linux/netfilter/nfnetlink.h>

namespace quorate::volume {
namespace {

// By these, `nft list` prints the elements of a set.
constexpr std::uint32_t kNftTypeOfPort = 20;
constexpr std::uint32_t kNftTypeOfAddress = 9;

void put_nft_value(NetlinkRequest& request, int type, const std::string& bytes) {
  request.nest(type, [&] { request.put(NFTA_DATA_VALUE, bytes); });
}

std::string nft_head(int family) {
  return bytes_of_value(nfgenmsg{.nfgen_family = static_cast<std::uint8_t>(family),
                                 .version = NFNETLINK_V0,
                                 .res_id = htons(NFNL_SUBSYS_NFTABLES)});
}

}  // namespace

NftRule& NftRule::add(const char* kind, Fields fields) {
  steps_.emplace_back(kind, std::move(fields));
  return *this;
}

NftRule& NftRule::load(nft_meta_keys key) {
  return add("meta", [=](NetlinkRequest& request) {
    request.put_big_endian(NFTA_META_DREG, NFT_REG_1).put_big_endian(NFTA_META_KEY, key);
  });
}

NftRule& NftRule::load(nft_payload_bases header, std::uint32_t offset, std::uint32_t size) {
  return add("payload", [=](NetlinkRequest& request) {
    request.put_big_endian(NFTA_PAYLOAD_DREG, NFT_REG_1)
        .put_big_endian(NFTA_PAYLOAD_BASE, header)
        .put_big_endian(NFTA_PAYLOAD_OFFSET, offset)
        .put_big_endian(NFTA_PAYLOAD_LEN, size);
  });
}

NftRule& NftRule::mask(const std::string& bits) {
  return add("bitwise", [=](NetlinkRequest& request) {
    request.put_big_endian(NFTA_BITWISE_SREG, NFT_REG_1)
        .put_big_endian(NFTA_BITWISE_DREG, NFT_REG_1)
        .put_big_endian(NFTA_BITWISE_LEN, static_cast<std::uint32_t>(bits.size()));
    put_nft_value(request, NFTA_BITWISE_MASK, bits);
    put_nft_value(request, NFTA_BITWISE_XOR, std::string(bits.size(), '\0'));
  });
}

NftRule& NftRule::compare(nft_cmp_ops how, const std::string& bytes) {
  return add("cmp", [=](NetlinkRequest& request) {
    request.put_big_endian(NFTA_CMP_SREG, NFT_REG_1).put_big_endian(NFTA_CMP_OP, how);
    put_nft_value(request, NFTA_CMP_DATA, bytes);
  });
}

NftRule& NftRule::is_in(const std::string& set) {
  return add("lookup", [=](NetlinkRequest& request) {
    request.put_big_endian(NFTA_LOOKUP_SREG, NFT_REG_1).put_text(NFTA_LOOKUP_SET, set);
  });
}

NftRule& NftRule::set_mark(std::uint32_t mark) {
  add("immediate", [=](NetlinkRequest& request) {
    request.put_big_endian(NFTA_IMMEDIATE_DREG, NFT_REG_1);
    put_nft_value(request, NFTA_IMMEDIATE_DATA, bytes_of_value(mark));
  });
  return add("meta", [](NetlinkRequest& request) {
    request.put_big_endian(NFTA_META_SREG, NFT_REG_1).put_big_endian(NFTA_META_KEY, NFT_META_MARK);
  });
}

NftRule& NftRule::decide(int verdict, const std::string& chain) {
  return add("immediate", [=](NetlinkRequest& request) {
    request.put_big_endian(NFTA_IMMEDIATE_DREG, NFT_REG_VERDICT).nest(NFTA_IMMEDIATE_DATA, [&] {
      request.nest(NFTA_DATA_VERDICT, [&] {
        request.put_big_endian(NFTA_VERDICT_CODE, static_cast<std::uint32_t>(verdict));
        if (!chain.empty()) request.put_text(NFTA_VERDICT_CHAIN, chain);
      });
    });
  });
}

NftRule& NftRule::accept() {
  return decide(NF_ACCEPT, {});
}

NftRule& NftRule::drop() {
  return decide(NF_DROP, {});
}

NftRule& NftRule::go_to(const std::string& chain) {
  return decide(NFT_GOTO, chain);
}

NftRule& NftRule::queue(std::uint16_t number) {
  return add("queue", [=](NetlinkRequest& request) {
    request.put(NFTA_QUEUE_NUM, bytes_of_value(htons(number)));
  });
}

NftRule& NftRule::queue_as_iptables(std::uint16_t number) {
  return add("target", [=](NetlinkRequest& request) {
    request.put_text(NFTA_TARGET_NAME, "NFQUEUE")
        .put_big_endian(NFTA_TARGET_REV, 0)
        .put(NFTA_TARGET_INFO, bytes_of_value(number).append(6, '\0'));
  });
}

void NftRule::put_into(NetlinkRequest& request) const {
  for (const auto& step : steps_) {
    request.nest(NFTA_LIST_ELEM, [&] {
      request.put_text(NFTA_EXPR_NAME, step.first).nest(NFTA_EXPR_DATA, [&] {
        step.second(request);
      });
    });
  }
}

// In each kind of request, the first attribute names the table.
NetlinkRequest& NftBatch::add(nf_tables_msg_types type, int flags) {
  return requests_.emplace_back(NFNL_SUBSYS_NFTABLES << 8 | type, flags, nft_head(family_))
      .put_text(NFTA_TABLE_NAME, table_);
}

void NftBatch::add_table(std::uint32_t flags) {
  add(NFT_MSG_NEWTABLE, NLM_F_CREATE | NLM_F_EXCL).put_big_endian(NFTA_TABLE_FLAGS, flags);
}

void NftBatch::add_set(const std::string& set, Key key) {
  add(NFT_MSG_NEWSET, NLM_F_CREATE)
      .put_text(NFTA_SET_NAME, set)
      .put_big_endian(NFTA_SET_ID, static_cast<std::uint32_t>(requests_.size()))
      .put_big_endian(NFTA_SET_KEY_TYPE, key == Key::port ? kNftTypeOfPort : kNftTypeOfAddress)
      .put_big_endian(NFTA_SET_KEY_LEN, key == Key::port ? sizeof(int) : ETH_ALEN);
}

void NftBatch::add_chain(const std::string& chain, std::optional<Hook> hook,
                         const std::vector<NftRule>& rules) {
  NetlinkRequest& created = add(NFT_MSG_NEWCHAIN, NLM_F_CREATE).put_text(NFTA_CHAIN_NAME, chain);
  if (hook) {
    created.put_text(NFTA_CHAIN_TYPE, "filter").nest(NFTA_CHAIN_HOOK, [&created, place = *hook] {
      created.put_big_endian(NFTA_HOOK_HOOKNUM, place.number)
          .put_big_endian(NFTA_HOOK_PRIORITY, static_cast<std::uint32_t>(place.priority));
    });
  }
  for (const NftRule& rule : rules) add_rule(chain, rule);
}

void NftBatch::add_rule(const std::string& chain, const NftRule& rule) {
  NetlinkRequest& request = add(NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND);
  request.put_text(NFTA_RULE_CHAIN, chain);
  request.nest(NFTA_RULE_EXPRESSIONS, [&] { rule.put_into(request); });
}

void NftBatch::clear_chain(const std::string& chain) {
  add(NFT_MSG_DELRULE, 0).put_text(NFTA_RULE_CHAIN, chain);
}

void NftBatch::add_element(const std::string& set, const std::string& key) {
  change_element(NFT_MSG_NEWSETELEM, set, key);
}

void NftBatch::remove_element(const std::string& set, const std::string& key) {
  change_element(NFT_MSG_DELSETELEM, set, key);
}

void NftBatch::change_element(nf_tables_msg_types type, const std::string& set,
                              const std::string& key) {
  NetlinkRequest& request = add(type, 0).put_text(NFTA_SET_ELEM_LIST_SET, set);
  request.nest(NFTA_SET_ELEM_LIST_ELEMENTS, [&] {
    request.nest(NFTA_LIST_ELEM, [&] { put_nft_value(request, NFTA_SET_ELEM_KEY, key); });
  });
}

Result<void> NftBatch::commit(NetlinkSocket& kernel) {
  if (requests_.empty()) return {};
  requests_.emplace(requests_.begin(), NFNL_MSG_BATCH_BEGIN, 0, nft_head(NFPROTO_UNSPEC));
  requests_.emplace_back(NFNL_MSG_BATCH_END, 0, nft_head(NFPROTO_UNSPEC));
  return kernel.ask(std::exchange(requests_, {}));
}

}  // namespace quorate::volume
