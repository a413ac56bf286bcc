#include "clients/volume/compose/project_moves.hpp"

#include <spdlog/spdlog.h>
#include <unistd.h>

#include <algorithm>

#include "clients/volume/compose/accepted_outside.hpp"
#include "clients/volume/compose/container_watch.hpp"
#include "clients/volume/compose/import_proof.hpp"
#include "clients/volume/compose/named_volumes.hpp"
#include "clients/volume/compose/project_hazards.hpp"
#include "clients/volume/compose/project_images.hpp"
#include "clients/volume/compose/project_readiness.hpp"
#include "clients/volume/compose/same_arguments.hpp"
#include "clients/volume/copy/originals.hpp"
#include "clients/volume/copy/source_tree.hpp"
#include "clients/volume/host/path_checks.hpp"

namespace quorate::volume {
namespace {

// Returns the project's containers.
Result<std::vector<Container>> check_project_rests(const ProjectDefinition& project,
                                                   const std::filesystem::path& directory) {
  const Result<std::vector<ListedContainer>> all = list_containers();
  if (!all) return fail(all);
  std::vector<ListedContainer> own;
  for (const ListedContainer& each : *all) {
    const auto refuse = [&each](const std::string& why) {
      return fail(ErrorCode::precondition_failed, "The container " + each.name + " " + why);
    };
    const bool is_own = is_defined_in(each, directory);
    const bool has_files = std::ranges::any_of(each.mounts, [&](const ContainerMount& mount) {
      return mount.volume.empty() && leads_into(mount.source, directory);
    });
    const bool has_volume = std::ranges::any_of(each.mounts, [&](const ContainerMount& mount) {
      return project.volumes.contains(mount.volume);
    });
    if (is_own && each.project != project.name) {
      return refuse("is of the project " + each.project + ", but the directory's is named " +
                    project.name + ". Put `COMPOSE_PROJECT_NAME=" + each.project + "` into .env.");
    }
    if (!is_own && each.project == project.name)
      return refuse("is of another project of that name, in " + each.project_directory.string() +
                    ".");
    if (is_own && each.is_running)
      return refuse("is running. Stop the project first, with `docker compose stop`.");
    if (!is_own && (has_volume || (has_files && each.is_running)))
      return refuse("uses the project's files. Remove it first.");
    if (is_own) own.push_back(each);
  }
  return inspect_containers(own);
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

// A copy can take hours. A container that has run meanwhile may have written what it lacks.
Result<void> check_has_rested(const ProjectDefinition& project,
                              const std::filesystem::path& directory,
                              const std::vector<Container>& before) {
  const Result<std::vector<Container>> now = check_project_rests(project, directory);
  if (!now) return fail(now);
  const auto run_of = [](const Container& each) { return each.id + each.started_at; };
  if (std::ranges::equal(before, *now, {}, run_of, run_of)) return {};
  return fail(ErrorCode::precondition_failed,
              "The project's containers have changed while its volumes were copied. Its Docker "
              "volumes stay as they are.");
}

// Another host may become the first owner, and must run the images that have written the data.
Result<ProjectRecord> record_at_rest(const ProjectDirectory& directory,
                                     const ProjectDefinition& project,
                                     const std::vector<Container>& containers) {
  const Result<std::string> text = directory.read_file(kProjectRecordName);
  const Result<ProjectRecord> former = text ? ProjectRecord::parse(*text) : fail(text);
  if (!former) return former;
  ProjectRecord record{.name = project.name};
  for (const auto& [name, service] : project.services) {
    const auto container = std::ranges::find_if(containers, [&](const Container& each) {
      return each.service == name && each.is_service() && each.image == service.image;
    });
    const bool has_container = container != containers.end();
    Result<ServiceRecord> entry =
        ServiceRecord{.image = project.name + "-" + name, .is_built = true};
    if (!service.image.empty())
      entry = record_image(project.name, service.image,
                           has_container ? container->image_id : service.image, service.has_build);
    if (!entry && entry.error().code == ErrorCode::not_found) continue;
    if (!entry) return fail(entry);
    // An interrupted call may have removed the container.
    if (const auto known = former->services.find(name);
        !has_container && known != former->services.end() && known->second.image == service.image)
      entry = known->second;
    for (const std::string& path : service.bound_paths) {
      if (!leads_into(path, directory.path()) && ::access(path.c_str(), F_OK) == 0)
        entry->outside_paths.insert(path);
    }
    record.services[name] = std::move(*entry);
  }
  return record;
}

// Returns the ordinary ones.
Result<std::vector<DockerVolume>> check_volumes_can_move(const ProjectDefinition& project,
                                                         const std::filesystem::path& directory) {
  std::vector<DockerVolume> ordinary;
  for (const auto& [name, key] : project.volumes) {
    const Result<DockerVolume> volume = DockerVolume::find(name, directory);
    if (!volume) return fail(volume);
    if (volume->kind == DockerVolume::Kind::elsewhere) return volume_in_the_way(name);
    if (volume->kind != DockerVolume::Kind::ordinary) continue;
    if (auto scanned = SourceTree::scan(volume->files); !scanned) return fail(scanned);
    ordinary.push_back(*volume);
  }
  return ordinary;
}

Result<void> create_bound_volumes(const ProjectDirectory& directory,
                                  const ProjectDefinition& project) {
  for (const auto& [name, key] : project.volumes) {
    if (auto created = create_bound_volume(directory, project.name, name, key); !created)
      return created;
    const Result<DockerVolume> volume = DockerVolume::find(name, directory.path());
    if (!volume) return fail(volume);
    if (volume->kind != DockerVolume::Kind::replicated) return volume_in_the_way(name);
  }
  return {};
}

Result<void> remove_leftovers_of_host(const std::filesystem::path& directory) {
  const Result<std::vector<ListedContainer>> containers = list_containers();
  if (!containers) return fail(containers);
  for (const ListedContainer& each : *containers) {
    if (!is_defined_in(each, directory) || each.is_running) continue;
    if (auto removed = remove_stopped_container(each); !removed) return removed;
  }
  const Result<JsonTree> volumes = ask_docker({.path = "/volumes"});
  if (!volumes) return fail(volumes);
  for (const JsonTree& each : json_field(*volumes, "Volumes")) {
    const std::filesystem::path device = json_text(json_field(each, "Options"), "device");
    if (device.parent_path() != directory / kVolumesDirectory) continue;
    // See clear_bound_volume().
    if (const Result<void> removed = remove_docker_volume(json_text(each, "Name")); !removed)
      spdlog::warn("Restart Docker, which still holds a volume. {}", removed.error().message);
  }
  return {};
}

}  // namespace

Result<void> gather_project(const std::filesystem::path& path, const HostOptions& host,
                            const ComposeOptions& options,
                            const std::function<Result<void>()>& claim) {
  if (auto usable = check_docker_and_compose(); !usable) return usable;
  if (auto covered = check_relay_covers_networks(host); !covered) return covered;
  const ProjectDirectory directory = ProjectDirectory(path).as_in_service();
  const Result<ProjectDefinition> project = load_for_import(directory);
  if (!project) return fail(project);
  const Result<std::vector<Container>> containers = check_project_rests(*project, path);
  if (!containers) return fail(containers);
  if (auto whole = check_no_commits_are_left(directory, *project, *containers, options); !whole)
    return whole;
  if (!options.discards_anonymous_volumes) {
    if (auto named = check_no_anonymous_volumes(*project); !named) return named;
  }
  if (auto same = check_same_arguments(directory, &*project, *containers); !same) return same;
  if (auto all = check_no_data_is_left(*project, *containers, path, options); !all) return all;
  if (auto safe = check_project_survives(directory, *project, *containers, options); !safe)
    return safe;
  const Result<std::vector<DockerVolume>> ordinary = check_volumes_can_move(*project, path);
  if (!ordinary) return fail(ordinary);
  const Result<SourceTree> source = SourceTree::scan(path);
  const Result<LinkRules> rules =
      source ? link_rules_of_project(directory, host, options) : fail(source);
  if (!rules) return fail(rules);
  if (auto inside = check_outside_links(*source, *rules); !inside) return inside;
  const Result<ProjectRecord> record = record_at_rest(directory, *project, *containers);
  if (!record) return fail(record);
  if (auto claimed = claim(); !claimed) return claimed;

  for (const DockerVolume& volume : *ordinary) {
    spdlog::info("Copying the Docker volume {} into the directory.", volume.name);
    const std::filesystem::path copy = path / kVolumesDirectory / project->volumes.at(volume.name);
    if (auto made = directory.create_private_directory(kVolumesDirectory); !made) return made;
    if (auto copied = copy_docker_volume(volume, copy); !copied) return copied;
  }
  if (auto rested = check_has_rested(*project, path, *containers); !rested) return rested;
  if (auto kept = keep_accepted_outside(directory, options.accepted_outside); !kept) return kept;
  if (auto written = directory.replace_file(kProjectRecordName, record->text()); !written)
    return written;
  for (const Container& container : *containers) {
    if (auto removed = remove_stopped_container(container); !removed) return removed;
  }
  for (const DockerVolume& volume : *ordinary) {
    if (auto removed = remove_docker_volume(volume.name); !removed) return removed;
    // Until then, an `up` would start on an empty one.
    if (auto created = create_bound_volume(directory, project->name, volume.name,
                                           project->volumes.at(volume.name));
        !created)
      return created;
  }
  return create_bound_volumes(directory, *project);
}

Result<void> release_project(const std::filesystem::path& path) {
  const ProjectDirectory directory(path);
  const Result<std::string> text = directory.read_file(kProjectRecordName);
  const Result<ProjectRecord> record = text ? ProjectRecord::parse(*text) : fail(text);
  if (!record) return fail(record);
  const bool has_project = !record->name.empty();
  // Files without a record are those of a project that runs without Quorate, and needs its volumes.
  if (!has_project && (has_files(path).value_or(true) || !check_docker_address() ||
                       !ask_docker({.path = "/_ping"})))
    return {};
  if (auto removed = remove_leftovers_of_host(path); !removed || !has_project) return removed;
  const Result<ProjectDefinition> project = directory.load_definition();
  if (!project) return fail(project);
  if (auto created = create_bound_volumes(directory, *project); !created) return created;
  if (auto provided = provide_images(directory, *project, *record); !provided)
    return fail(provided);
  // Its digests would be outdated at a later import.
  ::unlink((path / kProjectRecordName).c_str());
  return {};
}

}  // namespace quorate::volume
