#include "clients/volume/compose/project_setup.hpp"

#include <fmt/chrono.h>
#include <spdlog/spdlog.h>

#include <ranges>

#include "clients/volume/compose/accepted_outside.hpp"
#include "clients/volume/compose/project_images.hpp"
#include "clients/volume/compose/project_readiness.hpp"

namespace quorate::volume {

Result<void> ProjectSetup::create(const ProjectDirectory& directory) {
  if (auto noted = note_older_volumes(); !noted) return noted;
  if (auto read = read_files(directory); !read) {
    // Then Compose or Docker has failed, whatever the files are.
    if (auto usable = check_docker_and_compose(); !usable) return usable;
    return fail(ErrorCode::corrupt, read.error().message);
  }
  const ProjectDefinition& definition = project_.definition;
  if (auto able = check_machine(); !able) return able;
  if (auto kept = keep_accepted_outside(directory, options_.accepted_outside); !kept)
    spdlog::warn("Cannot store --accept-outside in the volume. {}", kept.error().message);
  if (!has_cleared_) {
    if (auto cleared = clear_former_ownership(directory); !cleared) return cleared;
    has_cleared_ = true;
  }
  for (const auto& [name, key] : definition.volumes) {
    if (auto provided = provide_volume(directory, name, key); !provided) return provided;
  }
  const auto names = definition.volumes | std::views::keys;
  watch_.include(definition.name, {names.begin(), names.end()});
  Result<std::string> pinned = provide_images(directory, definition, project_.record);
  if (!pinned) return fail(pinned);
  project_.pinned_definition = std::move(*pinned);
  if (!has_built_) {
    if (auto built = build_images(directory, definition, project_.record); !built) return built;
    has_built_ = true;
  }
  // The definition's pull_policy could move a tag again.
  return directory.compose({"create", "--pull", "missing"}, project_.pinned_definition);
}

Result<void> ProjectSetup::note_older_volumes() {
  if (has_noted_older_) return {};
  const Result<JsonTree> volumes = ask_docker({.path = "/volumes"});
  if (!volumes) return fail(volumes);
  for (const JsonTree& each : json_field(*volumes, "Volumes")) {
    if (json_field(each, "Options").empty()) older_volumes_.insert(json_text(each, "Name"));
  }
  has_noted_older_ = true;
  return {};
}

Result<void> ProjectSetup::read_files(const ProjectDirectory& directory) {
  Result<ProjectDefinition> definition = directory.load_definition();
  if (!definition) return fail(definition);
  const Result<std::string> text = directory.read_file(kProjectRecordName);
  Result<ProjectRecord> record = text ? ProjectRecord::parse(*text) : fail(text);
  if (!record) return fail(record);
  // By default, it is named after the directory, and so are its volumes and networks.
  if (!record->name.empty() && record->name != definition->name)
    spdlog::warn("The project {} is now named {}.", record->name, definition->name);
  project_.definition = std::move(*definition);
  project_.record = std::move(*record);
  return {};
}

Result<void> ProjectSetup::check_machine() const {
  const ProjectDefinition& definition = project_.definition;
  for (const auto& [name, service] : project_.record.services) {
    const auto defined = definition.services.find(name);
    for (const std::string& path : service.outside_paths) {
      if (defined == definition.services.end() || !defined->second.bound_paths.contains(path))
        continue;
      if (auto present = check_outside_path(path); !present) return present;
    }
  }
  for (const auto& [name, key] : definition.volumes) {
    const Result<DockerVolume> volume = DockerVolume::find(name, host_.directory);
    if (!volume) return fail(volume);
    if (volume->kind == DockerVolume::Kind::elsewhere ||
        (volume->kind == DockerVolume::Kind::ordinary && older_volumes_.contains(name)))
      return volume_in_the_way(name);
  }
  return check_project_name(definition.name, host_.directory);
}

// Its containers and volumes may still refer to its dead mount.
Result<void> ProjectSetup::clear_former_ownership(const ProjectDirectory& directory) {
  const Result<std::vector<ListedContainer>> containers = watch_.list();
  if (!containers) return fail(containers);
  for (const ListedContainer& each : *containers) {
    if (!is_defined_in(each, directory.path())) continue;
    if (auto removed = remove_container(each, options_.discards_anonymous_volumes); !removed)
      return removed;
  }
  for (const auto& [name, key] : project_.definition.volumes) {
    const Result<DockerVolume> own = DockerVolume::find(name, directory.path());
    if (!own) return fail(own);
    if (own->kind != DockerVolume::Kind::replicated) continue;
    if (auto renewed = clear_bound_volume(directory, *own, key); !renewed) return renewed;
  }
  return {};
}

Result<void> ProjectSetup::provide_volume(const ProjectDirectory& directory,
                                          const std::string& name, const std::string& key) {
  const Result<DockerVolume> volume = DockerVolume::find(name, directory.path());
  if (!volume) return fail(volume);
  if (volume->kind == DockerVolume::Kind::ordinary) {
    if (auto kept = set_aside(*volume); !kept) return kept;
  }
  return create_bound_volume(directory, project_.definition.name, name, key);
}

// The user's own `docker compose up` has created it, and a container may have written to it.
Result<void> ProjectSetup::set_aside(const DockerVolume& volume) {
  const Result<std::vector<ListedContainer>> containers = list_containers();
  if (!containers) return fail(containers);
  for (const ListedContainer& each : *containers) {
    if (!each.uses_volume(volume.name)) continue;
    if (each.project != project_.definition.name) return volume_in_the_way(volume.name);
    if (auto removed = remove_container(each, options_.discards_anonymous_volumes); !removed)
      return removed;
  }
  if (std::error_code error; !std::filesystem::is_empty(volume.files, error)) {
    const std::filesystem::path copy =
        host_.cache /
        fmt::format("set-aside-{:%Y%m%dT%H%M%SZ}-{}", fmt::gmtime(std::time(nullptr)), volume.name);
    if (auto copied = copy_docker_volume(volume, copy); !copied) return copied;
    project_.note = "The Docker volume " + volume.name +
                    " was not replicated, and has been replaced. Its files are in " +
                    copy.string() + ".";
    spdlog::warn("{}", project_.note);
  }
  return remove_docker_volume(volume.name);
}

}  // namespace quorate::volume
