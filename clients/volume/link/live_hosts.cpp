#include "clients/volume/link/live_hosts.hpp"

#include <algorithm>

#include "clients/cpp/database_list.hpp"
#include "protocol/databases/database_names.hpp"

namespace quorate::volume {
namespace {

std::optional<LiveHost> live_host_in(const JsonTree& host) {
  if (!host.is_object() || host.value("is_silent", true)) return std::nullopt;
  return LiveHost{.id = host.value("id", ""),
                  .host = host.value("host", ""),
                  .directory = host.value("directory", ""),
                  .lag_ms = host.value("lag_ms", std::int64_t{0}),
                  .address = host.value("address", ""),
                  .problem = host.value("problem", ""),
                  .has_tried = json_number(json_field(host, "application"), "failures") != 0,
                  .has_projects = !json_field(host, "projects").empty()};
}

}  // namespace

JsonTree try_to_describe(const ClusterClient& cluster, const VolumeAddress& volume) {
  const Result<std::string> response =
      cluster.try_for_body({.method = "GET",
                            .path = "/db/" + url_encoded(volume.name) + "/v1/volume",
                            .resending = Resending::safe});
  JsonTree described = JsonTree::parse(response.value_or(""), nullptr, false);
  return described.is_object() ? described : JsonTree::object();
}

LiveHosts live_hosts_in(const JsonTree& volume) {
  const JsonTree& owner = json_field(volume, "owner");
  LiveHosts hosts{.owner = live_host_in(owner), .owner_id = json_text(owner, "id")};
  for (const JsonTree& each : json_field(volume, "standbys")) {
    if (std::optional<LiveHost> standby = live_host_in(each))
      hosts.standbys.push_back(std::move(*standby));
  }
  return hosts;
}

std::optional<child::Successors> find_successors(const ClusterClient& cluster,
                                                 const VolumeAddress& volume, MountId mount) {
  const JsonTree described = try_to_describe(cluster, volume);
  if (described.empty()) return std::nullopt;
  const LiveHosts hosts = live_hosts_in(described);
  child::Successors found;
  for (const LiveHost& host : hosts.standbys) {
    if (hosts.owner_id != database_id_text(mount) || !host.is_current()) continue;
    found.has_ready |= host.problem.empty();
    found.has_untried |= !host.has_tried;
    found.has_ready_untried |= host.problem.empty() && !host.has_tried;
  }
  return found;
}

bool has_better_standby(const ClusterClient& cluster, const VolumeAddress& volume,
                        const LiveHost& own) {
  const auto rank = [](const LiveHost& host) {
    return std::pair(host.has_tried, !host.problem.empty());
  };
  return std::ranges::any_of(
      live_hosts_in(try_to_describe(cluster, volume)).standbys, [&](const LiveHost& host) {
        return host.id != own.id && host.is_current() && rank(host) < rank(own);
      });
}

bool is_live_owner(const ClusterClient& cluster, const VolumeAddress& volume, MountId mount) {
  const LiveHosts hosts = live_hosts_in(try_to_describe(cluster, volume));
  return hosts.owner && hosts.owner_id == database_id_text(mount);
}

bool has_sound_application(const ClusterClient& cluster, const VolumeAddress& volume,
                           const std::string& project) {
  const JsonTree described = try_to_describe(cluster, volume);
  const JsonTree owner = described.value("owner", JsonTree());
  for (const JsonTree& each : json_field(owner, "projects")) {
    if (json_text(each, "path") == project)
      return json_number(each, "failures") == 0 && json_text(each, "state") != "exited";
  }
  return owner.is_object() && described.value("health", JsonTree::object()).value("ok", false) &&
         owner.value("application", JsonTree::object()).value("failures", 0) == 0;
}

}  // namespace quorate::volume
