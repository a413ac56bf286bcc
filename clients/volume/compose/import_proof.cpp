#include "clients/volume/compose/import_proof.hpp"

#include <algorithm>

#include "clients/volume/compose/accepted_outside.hpp"
#include "clients/volume/compose/named_volumes.hpp"
#include "clients/volume/compose/project_hazards.hpp"
#include "clients/volume/compose/project_images.hpp"
#include "clients/volume/compose/same_arguments.hpp"
#include "clients/volume/compose/same_settings.hpp"
#include "clients/volume/copy/path_kinds.hpp"
#include "engines/sqlite/format/side_files.hpp"

namespace quorate::volume {
namespace {

std::unexpected<Error> refuse_import_with(const Hazard& hazard) {
  return fail(ErrorCode::precondition_failed,
              hazard.message + " After an edit, run `docker compose create`.");
}

Result<void> check_no_anonymous_volumes(const ProjectDefinition& project) {
  for (const auto& [name, service] : project.services) {
    if (!service.anonymous_targets.empty())
      return refuse_anonymous_volume(name, *service.anonymous_targets.begin());
    // An image that is missing here has never run, and the owner checks its container.
    const JsonTree image =
        inspect_image(service.image.empty() ? project.name + "-" + name : service.image)
            .value_or(JsonTree());
    for (const auto& [path, unused] : json_field(json_field(image, "Config"), "Volumes").items()) {
      const auto is_same = [&path](const std::filesystem::path& target) {
        return target / "" == std::filesystem::path(path) / "";
      };
      if (std::ranges::none_of(service.targets, is_same))
        return refuse_anonymous_volume(name, path);
    }
  }
  return {};
}

// The definition may have changed since a container was created.
Result<void> check_no_data_is_left(const ProjectDefinition& project,
                                   const std::vector<Container>& containers,
                                   const std::filesystem::path& directory,
                                   const ComposeOptions& options) {
  for (const Container& each : containers) {
    for (const ContainerMount& mount : each.mounts) {
      const auto refuse = [&](const std::string& advice) {
        return fail(ErrorCode::precondition_failed, "The container " + each.name + " has its " +
                                                        mount.destination +
                                                        " in the Docker volume " + mount.volume +
                                                        ", which would not be imported. " + advice);
      };
      if (mount.volume.empty() || project.volumes.contains(mount.volume)) continue;
      if (mount.is_anonymous()) {
        if (options.discards_anonymous_volumes || each.is_one_off) continue;
        return refuse("Copy its files to the named volume, and then remove the container.");
      }
      const Result<DockerVolume> volume = DockerVolume::find(mount.volume, directory);
      if (!volume) return fail(volume);
      const bool is_external = std::ranges::any_of(
          json_field(project.whole, "volumes"),
          [&](const JsonTree& defined) { return json_text(defined, "name") == mount.volume; });
      if (volume->kind == DockerVolume::Kind::ordinary && volume->project == project.name &&
          !is_external)
        return refuse("Mount it in the definition again, or remove the container.");
    }
  }
  return {};
}

// A container may have the WAL or the journal of a database that it binds as a single file.
Result<void> check_no_commits_are_left(const ProjectDirectory& directory,
                                       const ProjectDefinition& project,
                                       const std::vector<Container>& containers,
                                       const ComposeOptions& options) {
  std::vector<WritableMount> with_side_files;
  for (const Container& each : containers) {
    const Result<std::vector<WritableMount>> mounts =
        writable_mounts_of(each, project, directory.top());
    if (!mounts) return fail(mounts);
    if (mounts->empty()) continue;
    const Result<std::set<std::string>> side_files = side_files_in(each);
    if (!side_files) return fail(side_files);
    for (const WritableMount& mount : *mounts) {
      for (const std::string_view suffix : {format::kWalSuffix, format::kRollbackSuffix}) {
        if (side_files->contains(mount.target + std::string(suffix)))
          with_side_files.emplace_back(mount).side_file = suffix;
      }
    }
  }
  const Result<std::vector<Hazard>> hazards =
      hazards_of_mounts(with_side_files, directory, options);
  if (!hazards) return fail(hazards);
  return hazards->empty() ? Result<void>() : refuse_import_with(hazards->front());
}

Result<void> check_project_survives(const ProjectDirectory& directory,
                                    const ProjectDefinition& project,
                                    const std::vector<Container>& containers,
                                    const ComposeOptions& options) {
  if (auto same = check_same_settings(directory, project, containers); !same) return same;
  if (!options.is_for_service) {
    // This process becomes a host, and keeps its environment.
    const ProjectDirectory here = ProjectDirectory(directory.top()).at(directory.relative());
    const Result<ProjectDefinition> own = here.load_definition();
    if (!own) return fail(own);
    if (own->name != project.name || !check_same_settings(here, *own, containers)) {
      return fail(ErrorCode::precondition_failed,
                  "A variable of this shell changes the project. Unset it, or use --service.");
    }
  }
  const Result<std::vector<WritableMount>> mounts = writable_mounts_of(project, directory.top());
  const Result<std::vector<Hazard>> hazards =
      mounts ? hazards_of_mounts(*mounts, directory, options) : fail(mounts);
  if (!hazards) return fail(hazards);
  return hazards->empty() ? Result<void>() : refuse_import_with(hazards->front());
}

}  // namespace

Result<void> check_import_of(const ProjectDirectory& directory, const ProjectDefinition& project,
                             const std::vector<Container>& containers,
                             const ComposeOptions& options) {
  // The cures of the later checks replace containers.
  if (auto whole = check_no_commits_are_left(directory, project, containers, options); !whole)
    return whole;
  if (!options.discards_anonymous_volumes) {
    if (auto named = check_no_anonymous_volumes(project); !named) return named;
  }
  if (auto same = check_same_arguments(directory, &project, containers); !same) return same;
  if (auto all = check_no_data_is_left(project, containers, directory.top(), options); !all)
    return all;
  return check_project_survives(directory, project, containers, options);
}

Result<LinkRules> link_rules_of_project(const ProjectDirectory& directory, const HostOptions& host,
                                        const ComposeOptions& options,
                                        std::vector<std::filesystem::path> volumes) {
  const Result<std::set<std::string>> accepted =
      read_accepted_outside(directory, options.accepted_outside);
  if (!accepted) return fail(accepted);
  const auto allows = [accepted = *accepted, volumes = std::move(volumes)](
                          const std::filesystem::path& link, const std::filesystem::path& target) {
    std::error_code ignored;
    return std::ranges::any_of(volumes, [&](const auto& each) { return is_within(link, each); }) ||
           !exists(target, ignored) || is_accepted_path(target, accepted);
  };
  return LinkRules{.local_patterns = host.local_patterns, .allows = allows};
}

}  // namespace quorate::volume
