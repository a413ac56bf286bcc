#include "clients/volume/compose/import_proof.hpp"

#include <algorithm>

#include "clients/volume/compose/accepted_outside.hpp"
#include "clients/volume/compose/container_watch.hpp"
#include "clients/volume/compose/named_volumes.hpp"
#include "clients/volume/compose/project_hazards.hpp"
#include "clients/volume/compose/project_record.hpp"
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

// An interrupted import may have removed them, after this check had passed.
Result<void> check_has_containers(const ProjectDirectory& directory,
                                  const std::vector<Container>& containers) {
  if (std::ranges::any_of(containers, &Container::is_service)) return {};
  const Result<std::string> record = directory.read_file(kProjectRecordName);
  if (!record) return fail(record);
  if (!record->empty()) return {};
  return fail(ErrorCode::precondition_failed,
              "The project has no containers, so nothing shows with which files and variables it "
              "runs. Run `docker compose create`, as the same user and with the same options as "
              "your usual `up`.");
}

}  // namespace

Result<ProjectDefinition> load_for_import(const ProjectDirectory& directory) {
  Result<ProjectDefinition> project = directory.load_definition();
  if (project) return project;
  std::vector<ListedContainer> own = list_containers().value_or(std::vector<ListedContainer>());
  std::erase_if(own, [&](const auto& each) { return !is_defined_in(each, directory.path()); });
  const Result<std::vector<Container>> containers = inspect_containers(own);
  if (!containers) return project;
  const Result<void> same = check_same_arguments(directory, nullptr, *containers);
  project.error().message +=
      "\n" +
      (same ? "A host takes variables from .env, and not from your shell." : same.error().message);
  return project;
}

Result<void> check_no_commits_are_left(const ProjectDirectory& directory,
                                       const ProjectDefinition& project,
                                       const std::vector<Container>& containers,
                                       const ComposeOptions& options) {
  std::vector<WritableMount> with_side_files;
  for (const Container& each : containers) {
    const Result<std::vector<WritableMount>> mounts =
        writable_mounts_of(each, project, directory.path());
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
    const ProjectDirectory here(directory.path());
    const Result<ProjectDefinition> own = here.load_definition();
    if (!own) return fail(own);
    if (own->name != project.name || !check_same_settings(here, *own, containers)) {
      return fail(ErrorCode::precondition_failed,
                  "A variable of this shell changes the project. Unset it, or use --service.");
    }
  }
  const Result<std::vector<WritableMount>> mounts = writable_mounts_of(project, directory.path());
  const Result<std::vector<Hazard>> hazards =
      mounts ? hazards_of_mounts(*mounts, directory, options) : fail(mounts);
  if (!hazards) return fail(hazards);
  return hazards->empty() ? check_has_containers(directory, containers)
                          : refuse_import_with(hazards->front());
}

Result<LinkRules> link_rules_of_project(const ProjectDirectory& directory, const HostOptions& host,
                                        const ComposeOptions& options) {
  const Result<std::set<std::string>> accepted =
      read_accepted_outside(directory, options.accepted_outside);
  if (!accepted) return fail(accepted);
  const auto allows = [accepted = *accepted, volumes = directory.path() / kVolumesDirectory](
                          const std::filesystem::path& link, const std::filesystem::path& target) {
    std::error_code ignored;
    return is_within(link, volumes) || !exists(target, ignored) ||
           is_accepted_path(target, accepted);
  };
  return LinkRules{.local_patterns = host.local_patterns, .allows = allows};
}

}  // namespace quorate::volume
