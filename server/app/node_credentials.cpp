#include "server/app/node_credentials.hpp"

#include "config/setting_values.hpp"

namespace quorate {
namespace {

// A node that has moved gets certificates for its new address.
std::vector<std::string> configured_hosts(const ServeConfig& config) {
  const Parsed<ListenAddress> advertised = parse_listen_address(config.cluster.member.advertise);
  std::vector<std::string> hosts{config.http.address, advertised ? advertised->host : ""};
  std::erase_if(hosts, [](const std::string& host) {
    return is_any_address(host) || !is_certifiable_host(host);
  });
  return hosts;
}

}  // namespace

Result<std::unique_ptr<NodeCredentials>> NodeCredentials::open(const ServeConfig& config) {
  auto credentials = std::make_unique<NodeCredentials>();
  const MemberConfig& member = config.cluster.member;
  if (member.id.empty() || member.certificate.empty()) return credentials;
  NodeGate::Options options{.needs_admission = !config.authority_key_file.empty()};
  for (const auto& [node, address] : member.initial) options.initial.insert(node);
  credentials->gate_.emplace(std::move(options));
  if (config.authority_key_file.empty()) return credentials;
  auto authority = CertificateAuthority::read(member.authority, config.authority_key_file);
  if (!authority) return fail(authority);
  std::set<std::string> files{member.certificate, config.http.tls.certificate};
  files.erase("");
  credentials->renewer_.emplace(credentials->authority_.emplace(std::move(*authority)),
                                std::move(files), configured_hosts(config));
  return credentials;
}

}  // namespace quorate
