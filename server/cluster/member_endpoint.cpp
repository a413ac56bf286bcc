#include "server/cluster/member_endpoint.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "base/util/random_number.hpp"
#include "config/setting_values.hpp"

namespace quorate {
namespace {

// Where the other nodes reach this one; empty if that is where it listens.
std::string advertised_address(const MemberConfig& member) {
  if (!member.advertise.empty() || !is_any_address(member.listen_host)) return member.advertise;
  const auto own =
      std::ranges::find(member.initial, member.id, &std::pair<NodeId, std::string>::first);
  return own == member.initial.end() ? "" : own->second;
}

}  // namespace

Result<PeerOptions> member_peer_options(const ClusterConfig& config, const std::string& cluster_id,
                                        Instance instance) {
  PeerOptions options{.host = config.member.listen_host,
                      .port = config.member.listen_port,
                      .self = {.cluster_id = cluster_id,
                               .node = config.member.id,
                               .instance = instance,
                               .boot = random_number(),
                               .peer_address = advertised_address(config.member),
                               .api_url = config.member.api_url,
                               .witness = config.nodes.front().witness}};
  if (!config.member.initial.empty()) options.self.founder = config.member.initial.front().first;
  for (const auto& [id, address] : config.member.initial) options.addresses[id] = address;
  if (const MemberConfig& member = config.member; !member.certificate.empty()) {
    auto tls = TlsContext::open(
        {.certificate = member.certificate, .key = member.key, .authorities = member.authority},
        TlsContext::Peer::needs_certificate);
    if (!tls) return fail(tls);
    // The files can be replaced while the node runs.
    if (auto own = (*tls)->check_node(member.id); !own) spdlog::error("{}", own.error().message);
    options.tls = std::move(*tls);
  }
  return options;
}

}  // namespace quorate
