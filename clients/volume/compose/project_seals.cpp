#include "clients/volume/compose/project_seals.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "clients/volume/copy/path_kinds.hpp"

namespace quorate::volume {
namespace {

// Any program of the machine may use one in a bind, but only containers enter a named volume.
bool is_open_to_others(const MountedPath& mount, const std::string& project,
                       const OutputCensus& census) {
  return mount.volume.empty() ||
         std::ranges::any_of(census.containers | std::views::values, [&](const auto& other) {
           return other.path != project &&
                  std::ranges::count(other.mounts, mount.volume, &MountedPath::volume) != 0;
         });
}

std::string way_out_of(const ContainerOutput& container, const OutputCensus& census,
                       const std::set<std::filesystem::path>& sockets) {
  if (!container.way_out.empty()) return container.way_out;
  for (const MountedPath& mount : container.mounts) {
    const auto socket = std::ranges::find_if(
        sockets, [&](const auto& directory) { return is_within(directory, mount.path); });
    if (socket != sockets.end() && is_open_to_others(mount, container.path, census))
      return "shares a socket in ." + socket->string();
  }
  return {};
}

}  // namespace

std::map<std::string, std::string> judge_seals(const OutputCensus& census,
                                               const std::set<std::filesystem::path>& sockets) {
  std::map<std::string, std::string> reasons;
  for (const ContainerOutput& each : census.containers | std::views::values) {
    if (each.path.empty() || each.service.empty()) continue;
    std::string& reason = reasons[each.path];
    if (const std::string way = way_out_of(each, census, sockets); reason.empty() && !way.empty())
      reason = fmt::format("its service {} {}", each.service, way);
  }
  return reasons;
}

}  // namespace quorate::volume
