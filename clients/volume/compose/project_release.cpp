#include "clients/volume/compose/project_release.hpp"

#include <spdlog/spdlog.h>
#include <unistd.h>

#include "clients/volume/compose/bound_volumes.hpp"
#include "clients/volume/compose/container_watch.hpp"
#include "clients/volume/compose/project_images.hpp"
#include "clients/volume/compose/record_keeper.hpp"
#include "clients/volume/compose/shared_networks.hpp"
#include "clients/volume/copy/originals.hpp"

namespace quorate::volume {
namespace {

Result<void> remove_leftovers_of_host(const std::filesystem::path& directory) {
  const Result<std::vector<ListedContainer>> containers = list_containers();
  if (!containers) return fail(containers);
  for (const ListedContainer& each : *containers) {
    if (!is_defined_in(each, directory) || each.is_running) continue;
    if (auto removed = remove_stopped_container(each); !removed) return removed;
  }
  const Result<std::vector<DockerVolume>> volumes = DockerVolume::list(directory);
  if (!volumes) return fail(volumes);
  for (const DockerVolume& each : *volumes) {
    if (!each.is_of_host()) continue;
    // See clear_bound_volume().
    if (const Result<void> removed = remove_docker_volume(each.name); !removed)
      spdlog::warn("Restart Docker, which still holds a volume. {}", removed.error().message);
  }
  return {};
}

Result<void> release_one_project(const ProjectDirectory& directory, const ProjectRecord& record,
                                 const VolumeRecord& volume) {
  if (auto provided = provide_networks(record); !provided) return provided;
  const Result<ProjectDefinition> project = directory.load_definition();
  if (!project) return record.is_up() ? fail(project) : Result<void>();
  if (auto created = create_bound_volumes(directory, *project); !created) return created;
  if (auto provided = provide_images(directory, *project, record, volume); !provided)
    return fail(provided);
  return {};
}

}  // namespace

Result<void> release_projects(const std::filesystem::path& directory) {
  const ProjectDirectory top(directory);
  const Result<VolumeRecord> record = read_volume_record(top);
  if (!record) return fail(record);
  // Files without a record are those of projects that run without Quorate, and need their volumes.
  if (record->projects.empty() && (has_files(directory).value_or(true) || !check_docker_address() ||
                                   !ask_docker({.path = "/_ping"})))
    return {};
  if (auto removed = remove_leftovers_of_host(directory); !removed) return removed;
  const auto names = names_in(directory / kVolumesByName).value_or(std::vector<std::string>());
  if (auto created = create_stored_volumes(directory, *record, names); !created) return created;
  for (const auto& [path, project] : record->projects) {
    if (auto released = release_one_project(top.at(path), project, *record); !released)
      return fail(released.error().code, about_project(path, released.error().message));
  }
  // Its digests would be outdated at a later import.
  ::unlink((directory / kProjectRecordName).c_str());
  return {};
}

}  // namespace quorate::volume
