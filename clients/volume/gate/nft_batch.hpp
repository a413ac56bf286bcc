// Changes of nftables that take effect together. It has only what the gate needs:
// https://docs.kernel.org/networking/netlink_spec/nftables.html
#pragma once

#include <netinet/in.h>
// The kernel's headers must follow that of the C library.
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>

#include <optional>
#include <utility>

#include "clients/volume/gate/netlink_socket.hpp"

namespace quorate::volume {

// Its steps run in their order. One loads some bytes, and the next compares them.
class NftRule {
 public:
  NftRule& load(nft_meta_keys key);
  NftRule& load(nft_payload_bases header, std::uint32_t offset, std::uint32_t size);
  NftRule& mask(const std::string& bits);
  NftRule& compare(nft_cmp_ops how, const std::string& bytes);
  NftRule& equals(const std::string& bytes) { return compare(NFT_CMP_EQ, bytes); }
  NftRule& is_in(const std::string& set);
  NftRule& set_mark(std::uint32_t mark);

  // Each of these ends the rule.
  NftRule& accept();
  NftRule& drop();
  NftRule& go_to(const std::string& chain);
  // Without a listener, the kernel drops the packet. Some kernels have only nftables' own `queue`,
  // and some only the target of iptables.
  NftRule& queue(std::uint16_t number);
  NftRule& queue_as_iptables(std::uint16_t number);

  void put_into(NetlinkRequest& request) const;

 private:
  using Fields = std::function<void(NetlinkRequest&)>;

  NftRule& add(const char* kind, Fields fields);
  NftRule& decide(int verdict, const std::string& chain);

  std::vector<std::pair<const char*, Fields>> steps_;
};

class NftBatch {
 public:
  enum class Key : std::uint8_t { port, address };
  struct Hook {
    nf_inet_hooks number = NF_INET_PRE_ROUTING;
    int priority = 0;
  };

  // All that follows concerns the table of this family, such as NFPROTO_INET.
  explicit NftBatch(std::string table) : table_(std::move(table)) {}
  void choose_family(int family) { family_ = family; }

  // Fails if it exists. With NFT_TABLE_F_OWNER, only the committing socket may change it. It then
  // survives a flush of the firewall, and vanishes with the last descriptor of that socket.
  void add_table(std::uint32_t flags);
  void remove_table() { add(NFT_MSG_DELTABLE, 0); }
  void add_set(const std::string& set, Key key);
  // Without a hook, only other chains lead to it.
  void add_chain(const std::string& chain, std::optional<Hook> hook,
                 const std::vector<NftRule>& rules);
  void add_rule(const std::string& chain, const NftRule& rule);
  void clear_chain(const std::string& chain);
  void add_element(const std::string& set, const std::string& key);
  void remove_element(const std::string& set, const std::string& key);

  // Error: io_error, and nothing has changed.
  Result<void> commit(NetlinkSocket& kernel);

 private:
  NetlinkRequest& add(nf_tables_msg_types type, int flags);
  void change_element(nf_tables_msg_types type, const std::string& set, const std::string& key);

  const std::string table_;
  int family_ = NFPROTO_UNSPEC;
  std::vector<NetlinkRequest> requests_;
};

}  // namespace quorate::volume
