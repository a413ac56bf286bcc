#include "clients/volume/compose/ways_out.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "clients/cpp/api_client.hpp"
#include "clients/fuse/kernel_mounts.hpp"
#include "clients/volume/compose/named_volumes.hpp"
#include "clients/volume/copy/path_kinds.hpp"
#include "clients/volume/host/path_checks.hpp"

namespace quorate::volume {
namespace {

// Programs keep sockets and devices in these. A read-only mount does not keep anybody from them.
constexpr std::array kPlacesOfSockets{"/dev", "/proc", "/run", "/tmp", "/var/run", "/var/tmp"};

}  // namespace

std::string way_out_by_settings(const JsonTree& settings) {
  if (json_field(settings, "Privileged") == true) return "is privileged";
  for (const char* field : {"Devices", "DeviceRequests", "DeviceCgroupRules"}) {
    if (!json_field(settings, field).empty()) return "has a device";
  }
  for (const JsonTree& each : json_field(settings, "CapAdd")) {
    if (each == "ALL" || each == "SYS_ADMIN" || each == "CAP_SYS_ADMIN")
      return "has the capability SYS_ADMIN";
  }
  if (json_text(settings, "NetworkMode") == "host") return "uses the machine's network";
  if (!json_text(settings, "PidMode").empty()) return "shares the processes of others";
  if (const std::string mode = json_text(settings, "IpcMode");
      mode == "host" || mode.starts_with("container:"))
    return "shares the memory of others";
  return {};
}

std::string way_out_by_bind(const ContainerMount& mount, const PathFacts& facts) {
  using Kind = PathFacts::Kind;
  if (facts.path == "/dev/null") return {};
  if (facts.kind == Kind::special) return "mounts the socket or device " + mount.source;
  if (mount.is_writable) return "can write to " + mount.source;
  const bool may_have_sockets = std::ranges::any_of(kPlacesOfSockets, [&](const char* place) {
    return is_within(facts.path, place) || is_within(place, facts.path);
  });
  return facts.kind != Kind::file && may_have_sockets ? "can reach sockets in " + mount.source : "";
}

Result<ContainerMounts> examine_mounts(const std::vector<ContainerMount>& mounts,
                                       const std::filesystem::path& top) {
  ContainerMounts found;
  std::vector<ContainerMount> outside;
  const std::vector<fuse::MountedFileSystem> mounted = fuse::list_mounted();
  for (ContainerMount each : mounts) {
    if (each.is_anonymous()) continue;
    if (!each.volume.empty()) {
      const Result<DockerVolume> volume = DockerVolume::find(each.volume, top);
      if (!volume) return fail(volume);
      if (volume->kind != DockerVolume::Kind::replicated) {
        found.way_out = "mounts the unreplicated Docker volume " + each.volume;
        continue;
      }
      each.source = volume->bound_path;
    }
    const std::optional<std::filesystem::path> path = path_within(each.source, top);
    if (!path || is_on_mount_below(top / *path, top)) {
      outside.push_back(each);
      continue;
    }
    found.inside.push_back({.path = ("/" / *path).lexically_normal(), .volume = each.volume});
    // A bind includes the file systems that are mounted below it.
    for (const fuse::MountedFileSystem& other : mounted) {
      if (each.is_writable && other.directory != top &&
          is_within(other.directory, (top / *path).lexically_normal()))
        found.way_out = "can write to " + other.directory.string();
    }
  }
  std::vector<std::string> sources;
  std::ranges::transform(outside, std::back_inserter(sources), &ContainerMount::source);
  const Result<std::vector<PathFacts>> facts = examine_paths(sources, top);
  if (!facts) return fail(facts);
  for (std::size_t index = 0; index < outside.size() && found.way_out.empty(); ++index)
    found.way_out = way_out_by_bind(outside[index], facts->at(index));
  return found;
}

Result<std::string> way_out_by_networks(const std::vector<std::string>& networks) {
  for (const std::string& name : networks) {
    const Result<JsonTree> network = ask_docker({.path = "/networks/" + url_encoded(name)});
    if (!network && network.error().code == ErrorCode::not_found) continue;
    if (!network) return fail(network);
    if (const std::string driver = json_text(*network, "Driver");
        driver != "bridge" && driver != "null")
      return fmt::format("is on the {} network {}", driver, name);
  }
  return {};
}

}  // namespace quorate::volume
