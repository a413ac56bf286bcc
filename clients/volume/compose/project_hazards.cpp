#include "clients/volume/compose/project_hazards.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "clients/cpp/api_client.hpp"
#include "clients/volume/compose/accepted_outside.hpp"
#include "clients/volume/compose/container_watch.hpp"
#include "clients/volume/compose/named_volumes.hpp"
#include "engines/sqlite/format/side_files.hpp"

namespace quorate::volume {
namespace {

constexpr std::chrono::minutes kMaxLayerSearchTime{2};

// Returns nullopt unless it is an unreplicated one on this machine's disks.
Result<std::optional<std::string>> source_of_local_volume(const std::string& name,
                                                          const ProjectDefinition& project,
                                                          const std::filesystem::path& directory) {
  if (project.volumes.contains(name)) return std::nullopt;
  const Result<DockerVolume> volume = DockerVolume::find(name, directory);
  if (!volume) return fail(volume);
  if (!volume->bound_path.empty()) return volume->bound_path;
  // The owner replaces an ordinary one of its own project.
  if (volume->kind == DockerVolume::Kind::ordinary && volume->project != project.name)
    return std::string();
  for (const JsonTree& defined : json_field(project.whole, "volumes")) {
    if (json_text(defined, "name") != name) continue;
    if (volume->kind == DockerVolume::Kind::ordinary) return std::string();
    std::string bound = path_bound_by(json_field(defined, "driver_opts"));
    if (volume->kind == DockerVolume::Kind::missing && !bound.empty()) return bound;
  }
  return std::nullopt;
}

Result<void> add_writable_mounts(std::vector<WritableMount>& all, const WritableMount& common,
                                 const std::vector<ContainerMount>& mounts,
                                 const ProjectDefinition& project,
                                 const std::filesystem::path& directory) {
  for (const ContainerMount& each : mounts) {
    if (!each.is_writable || each.is_anonymous()) continue;
    const Result<std::optional<std::string>> source =
        each.volume.empty() ? each.source : source_of_local_volume(each.volume, project, directory);
    if (!source) return fail(source);
    if (!*source) continue;
    WritableMount& mount = all.emplace_back(common);
    mount.source = **source;
    mount.target = each.destination;
    mount.volume = each.volume;
    mount.is_beside_its_directory = std::ranges::any_of(mounts, [&](const ContainerMount& other) {
      const std::filesystem::path below =
          std::filesystem::path(each.destination).lexically_relative(other.destination);
      return other.is_writable && other.volume.empty() && !below.empty() &&
             !below.native().starts_with('.') && other.source / below == each.source;
    });
  }
  return {};
}

}  // namespace

Result<std::vector<WritableMount>> writable_mounts_of(const Container& container,
                                                      const ProjectDefinition& project,
                                                      const std::filesystem::path& directory) {
  std::vector<WritableMount> all;
  const WritableMount common{
      .service = container.service, .source = {}, .target = {}, .container = container.name};
  if (auto added = add_writable_mounts(all, common, container.mounts, project, directory); !added)
    return fail(added);
  return all;
}

Result<std::vector<WritableMount>> writable_mounts_of(const ProjectDefinition& project,
                                                      const std::filesystem::path& directory) {
  std::vector<WritableMount> all;
  for (const auto& [name, service] : project.services) {
    const WritableMount common{.service = name, .source = {}, .target = {}};
    if (auto added = add_writable_mounts(all, common, service.mounts, project, directory); !added)
      return fail(added);
  }
  return all;
}

Result<std::vector<Hazard>> hazards_of_mounts(const std::vector<WritableMount>& mounts,
                                              const ProjectDirectory& directory,
                                              const ComposeOptions& options) {
  std::vector<Hazard> hazards;
  if (mounts.empty()) return hazards;
  const Result<std::set<std::string>> accepted =
      read_accepted_outside(directory, options.accepted_outside);
  if (!accepted) return fail(accepted);
  std::vector<std::string> sources;
  for (const WritableMount& each : mounts) {
    if (!each.source.empty() && std::ranges::count(sources, each.source) == 0)
      sources.push_back(each.source);
  }
  const Result<std::vector<PathFacts>> facts = examine_paths(sources, directory.top());
  if (!facts) return fail(facts);
  for (const WritableMount& each : mounts) {
    const auto index =
        static_cast<std::size_t>(std::ranges::find(sources, each.source) - sources.begin());
    if (auto hazard =
            hazard_of_mount(each, each.source.empty() ? PathFacts() : facts->at(index),
                            {.top = directory.top(), .project = directory.path()}, *accepted))
      hazards.push_back(std::move(*hazard));
  }
  if (const auto first = std::ranges::find(hazards, true, &Hazard::is_database);
      first != hazards.end())
    std::iter_swap(hazards.begin(), first);
  return hazards;
}

Result<std::optional<Hazard>> hazard_of_networks(const Container& container) {
  for (const std::string& name : container.networks) {
    const Result<JsonTree> network = ask_docker({.path = "/networks/" + url_encoded(name)});
    if (!network && network.error().code == ErrorCode::not_found) continue;
    if (!network) return fail(network);
    std::string kind = json_text(*network, "Driver");
    for (const char* option : {"com.docker.network.bridge.gateway_mode_ipv4",
                               "com.docker.network.bridge.gateway_mode_ipv6"}) {
      const std::string mode = json_text(json_field(*network, "Options"), option);
      if (mode == "routed" || mode == "nat-unprotected") kind = mode;
    }
    // The host's network is refused together with published ports.
    if (kind == "bridge" || kind == "null" || kind == "host") continue;
    return Hazard{.key = fmt::format("{}\nnetwork {}", container.service, name),
                  .message = fmt::format(
                      "Clients could reach the service {} past the relay, on the {} network {}, "
                      "and get responses for writes that a takeover would lose. Use an ordinary "
                      "bridge network, or omit --sync response.",
                      container.service, kind, name)};
  }
  return std::nullopt;
}

Result<void> check_relay_covers_networks(const HostOptions& host) {
  if (host.sync != SyncMode::response) return {};
  std::error_code ignored;
  const std::filesystem::path directory =
      normal_path_text(weakly_canonical(absolute(host.directory, ignored), ignored));
  const Result<std::vector<Container>> containers = inspect_containers(
      list_containers(), [&](const auto& each) { return is_defined_in(each, directory); });
  if (!containers) return fail(containers);
  for (const Container& each : *containers) {
    const Result<std::optional<Hazard>> open = hazard_of_networks(each);
    if (!open) return fail(open);
    if (const std::optional<Hazard>& hazard = *open)
      return fail(ErrorCode::precondition_failed, hazard->message);
  }
  return {};
}

Result<std::set<std::string>> side_files_in(const ListedContainer& container) {
  constexpr std::int64_t kDeleted = 2;
  const Result<JsonTree> changes =
      ask_docker({.path = "/containers/" + container.id + "/changes", .time = kMaxLayerSearchTime});
  if (!changes) return fail(changes);
  std::set<std::string> paths;
  for (const JsonTree& each : *changes) {
    const std::string path = json_text(each, "Path");
    if (json_number(each, "Kind") != kDeleted && format::database_of_journal(path))
      paths.insert(path);
  }
  return paths;
}

}  // namespace quorate::volume
