#include "clients/volume/link/live_hosts.hpp"

#include <algorithm>

#include "clients/cpp/database_list.hpp"
#include "core/cluster/database_info.hpp"

namespace quorate::volume {
namespace {

std::optional<LiveHost> live_host_in(const JsonTree& host) {
  if (!host.is_object() || host.value("is_silent", true)) return std::nullopt;
  return LiveHost{.id = host.value("id", ""),
                  .host = host.value("host", ""),
                  .directory = host.value("directory", ""),
                  .lag_ms = host.value("lag_ms", std::int64_t{0})};
}

}  // namespace

LiveHosts live_hosts_in(const JsonTree& volume) {
  if (!volume.is_object()) return {};
  const JsonTree owner = volume.value("owner", JsonTree());
  LiveHosts hosts{.owner = live_host_in(owner),
                  .owner_id = owner.is_object() ? owner.value("id", "") : ""};
  for (const JsonTree& each : volume.value("standbys", JsonTree::array())) {
    if (std::optional<LiveHost> standby = live_host_in(each))
      hosts.standbys.push_back(std::move(*standby));
  }
  return hosts;
}

bool has_successor(const ClusterClient& cluster, const VolumeAddress& volume, MountId mount) {
  const Result<std::string> response =
      cluster.try_for_body({.method = "GET",
                            .path = "/db/" + url_encoded(volume.name) + "/v1/volume",
                            .resending = Resending::safe});
  if (!response) return false;
  const LiveHosts hosts = live_hosts_in(JsonTree::parse(*response, nullptr, false));
  return hosts.owner_id == database_id_text(mount) &&
         std::ranges::any_of(hosts.standbys,
                             [](const LiveHost& host) { return host.lag_ms < kMaxSuccessorLagMs; });
}

}  // namespace quorate::volume
