#include "clients/volume/compose/managed_projects.hpp"

#include <algorithm>

#include "clients/volume/compose/containers.hpp"
#include "clients/volume/copy/path_kinds.hpp"

namespace quorate::volume {

std::string describe_unreplicated_project(const ContainerIds& own,
                                          const std::filesystem::path& top) {
  const auto all = list_containers().value_or(std::vector<ListedContainer>());
  for (const ListedContainer& each : all) {
    if (!each.is_running || each.project.empty() || is_within(each.project_directory, top))
      continue;
    const auto has_definition = [&](const ContainerMount& mount) {
      return is_within(each.project_directory, mount.destination) &&
             (!mount.volume.empty() || is_within(mount.source, top));
    };
    const auto manager = std::ranges::find_if(all, [&](const ListedContainer& other) {
      return own.contains(other.id) && other.project != each.project &&
             std::ranges::any_of(other.mounts, has_definition);
    });
    if (manager == all.end()) continue;
    return "The project " + each.project + " in " + each.project_directory.string() +
           " of the container " + manager->name + " is not replicated. Create it below " +
           top.string() + ", which a manager must mount at that same path.";
  }
  return {};
}

}  // namespace quorate::volume
