#include "clients/volume/compose/project_import.hpp"

#include <spdlog/spdlog.h>
#include <unistd.h>

#include <algorithm>
#include <future>

#include "clients/volume/compose/accepted_outside.hpp"
#include "clients/volume/compose/bound_volumes.hpp"
#include "clients/volume/compose/import_proof.hpp"
#include "clients/volume/compose/import_record.hpp"
#include "clients/volume/compose/machine_checks.hpp"
#include "clients/volume/compose/project_hazards.hpp"
#include "clients/volume/compose/record_keeper.hpp"
#include "clients/volume/copy/source_tree.hpp"

namespace quorate::volume {
namespace {

using ImportedProjects = std::vector<ImportedProject>;

// A running application may remove a file during the scan.
Result<SourceTree> scan_in_use(const std::filesystem::path& directory) {
  int attempts_left = 3;
  return retry_until(
      SteadyTime::max(), {}, [&] { return SourceTree::scan(directory); },
      [&](const Error&) { return --attempts_left > 0; });
}

Result<void> check_files_can_move(const ImportedProjects& projects, const ProjectDirectory& top,
                                  const HostOptions& host, const ComposeOptions& options) {
  std::vector<std::filesystem::path> volumes{top.path() / kVolumesByName};
  for (const ImportedProject& project : projects) {
    volumes.push_back(project.directory.path() / kVolumesDirectory);
    for (const DockerVolume& each : project.ordinary) {
      if (auto scanned = scan_in_use(each.files); !scanned) return fail(scanned);
    }
  }
  const Result<SourceTree> source = scan_in_use(top.path());
  const Result<LinkRules> rules =
      source ? link_rules_of_project(top, host, options, std::move(volumes)) : fail(source);
  return rules ? check_outside_links(*source, *rules) : fail(rules);
}

// Returns the containers as they then are.
Result<std::vector<Container>> stop_for_import(const ImportedProjects& projects,
                                               const std::filesystem::path& top) {
  std::vector<std::future<Result<void>>> stops;
  for (const ImportedProject& project : projects) {
    if (std::ranges::none_of(project.containers, &Container::is_running)) continue;
    spdlog::info("Stopping the project {}.", project.definition.name);
    stops.push_back(std::async(std::launch::async, [&project] {
      return project.directory.stop(project.definition.name, true);
    }));
  }
  stops.clear();
  const Result<std::vector<Container>> rest = containers_in_import(projects, top);
  if (!rest) return rest;
  for (const Container& each : *rest) {
    if (auto stopped = each.is_running ? signal_container(each, "stop") : Result<void>(); !stopped)
      return fail(stopped);
  }
  return containers_in_import(projects, top);
}

void start_again(const ImportedProjects& projects) {
  for (const ImportedProject& project : projects) {
    std::vector<std::string> words{"start", "--"};
    for (const Container& each : project.containers) {
      if (each.is_service() && each.is_running) words.push_back(each.service);
    }
    if (words.back() == "--") continue;
    spdlog::info("Starting the project {} again.", project.definition.name);
    if (auto started = project.directory.compose(words); !started)
      spdlog::warn("{}", started.error().message);
  }
}

// Returns the containers, which have rested meanwhile.
Result<std::vector<Container>> copy_volumes_at_rest(const ImportedProjects& projects,
                                                    const std::filesystem::path& top,
                                                    std::vector<std::filesystem::path>& copies) {
  const Result<std::vector<Container>> before = stop_for_import(projects, top);
  if (!before) return before;
  for (const ImportedProject& project : projects) {
    for (const DockerVolume& volume : project.ordinary) {
      spdlog::info("Copying the Docker volume {} into the directory.", volume.name);
      const std::filesystem::path copy =
          top / place_of_volume(project.directory, volume.name,
                                project.definition.volumes.at(volume.name));
      const bool is_new = ::access(copy.c_str(), F_OK) != 0;
      if (auto made = project.directory.create_private_directory(copy.parent_path()); !made)
        return fail(made);
      if (auto copied = copy_docker_volume(volume, copy); !copied) return fail(copied);
      if (is_new) copies.push_back(copy);
    }
  }
  // A copy can take hours. A container that has run meanwhile may have written what it lacks.
  Result<std::vector<Container>> now = containers_in_import(projects, top);
  const auto run_of = [](const Container& each) { return each.id + each.started_at; };
  if (!now || (std::ranges::equal(*before, *now, {}, run_of, run_of) &&
               std::ranges::none_of(*now, &Container::is_running)))
    return now;
  return fail(ErrorCode::precondition_failed,
              "The project's containers have changed while its volumes were copied. Its Docker "
              "volumes stay as they are.");
}

Result<void> replace_docker_volumes(const ImportedProjects& projects, VolumeRecord& record) {
  for (const ImportedProject& project : projects) {
    for (const DockerVolume& volume : project.ordinary) {
      if (auto removed = remove_docker_volume(volume.name); !removed) return removed;
      // Until then, an `up` would start on an empty one.
      if (auto created =
              create_bound_volume(project.directory, project.definition.name, volume.name,
                                  project.definition.volumes.at(volume.name));
          !created)
        return created;
    }
  }
  for (const ImportedProject& project : projects) {
    if (auto created = create_bound_volumes(project.directory, project.definition); !created)
      return created;
    ProjectRecord own = record.projects.at(project.directory.relative());
    if (auto recorded = record_bound_volumes(project.directory, project.definition, own); !recorded)
      return recorded;
    record.put(project.directory.relative(), std::move(own));
  }
  return {};
}

}  // namespace

Result<void> gather_projects(const HostOptions& host, const ComposeOptions& options,
                             const std::function<Result<void>()>& claim) {
  if (auto usable = check_docker_and_compose(); !usable) return usable;
  if (auto covered = check_relay_covers_networks(host); !covered) return covered;
  const ProjectDirectory top = ProjectDirectory(host.directory).as_in_service();
  const Result<VolumeRecord> former = read_volume_record(top);
  const Result<ImportedProjects> projects =
      former ? survey_for_import(top, *former, options) : fail(former);
  if (!projects) return fail(projects);
  if (auto alone = containers_in_import(*projects, top.top()); !alone) return fail(alone);
  if (auto movable = check_files_can_move(*projects, top, host, options); !movable) return movable;
  Result<VolumeRecord> record = record_for_import(*projects, *former);
  if (!record) return fail(record);
  if (auto claimed = claim(); !claimed) return claimed;

  // Once they are stopped, only this says which have run.
  if (auto written = top.replace_file(kProjectRecordName, record->text()); !written) return written;
  std::vector<std::filesystem::path> copies;
  const Result<std::vector<Container>> containers =
      copy_volumes_at_rest(*projects, top.top(), copies);
  if (!containers) {
    // They would be outdated at the next import.
    for (std::error_code ignored; const std::filesystem::path& each : copies)
      remove_all(each, ignored);
    if (former->projects.empty()) ::unlink((top.path() / kProjectRecordName).c_str());
    start_again(*projects);
    return fail(containers);
  }
  if (auto kept = keep_accepted_outside(top, options.accepted_outside); !kept) return kept;
  for (const Container& container : *containers) {
    if (auto removed = remove_stopped_container(container); !removed) return removed;
  }
  if (auto replaced = replace_docker_volumes(*projects, *record); !replaced) return replaced;
  return top.replace_file(kProjectRecordName, record->text());
}

}  // namespace quorate::volume
