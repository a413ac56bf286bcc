#include "clients/volume/compose/import_survey.hpp"

#include <fmt/ranges.h>
#include <spdlog/spdlog.h>

#include <algorithm>

#include "clients/volume/compose/container_watch.hpp"
#include "clients/volume/compose/import_proof.hpp"
#include "clients/volume/compose/machine_checks.hpp"
#include "clients/volume/compose/same_arguments.hpp"
#include "clients/volume/host/path_checks.hpp"

namespace quorate::volume {
namespace {

std::unexpected<Error> refuse_project(std::string why) {
  return fail(ErrorCode::precondition_failed, std::move(why));
}

// The search leaves out hidden directories, such as .git and .volumes.
std::set<std::string> directories_with_definition(const std::filesystem::path& top) {
  std::set<std::string> paths;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator each(top, error), end; !error && each != end;
       each.increment(error)) {
    const std::string name = each->path().filename();
    if (name.starts_with('.') || name == "node_modules") each.disable_recursion_pending();
    if (std::ranges::count(kComposeFileNames, name) != 0)
      paths.insert(each->path().parent_path().lexically_relative(top));
  }
  return paths;
}

class ImportSurvey {
 public:
  ImportSurvey(const ProjectDirectory& top, std::vector<Container> containers,
               std::vector<DockerVolume> volumes)
      : top_(top), containers_(std::move(containers)), volumes_(std::move(volumes)) {}

  Result<std::vector<ImportedProject>> run(const VolumeRecord& former,
                                           const ComposeOptions& options) {
    const bool has_top = top_.find_definition().has_value();
    const std::string top_name =
        has_top ? top_.load_definition().value_or(ProjectDefinition()).name : "";
    std::map<std::string, std::vector<Container>> found;
    if (has_top) found[kTopPath];
    for (const auto& [path, record] : former.projects) {
      if (top_.at(path).find_definition()) found[path];
    }
    for (const Container& each : containers_) {
      if (!is_defined_in(each, top_.top())) continue;
      // See ContainerWatch::path_of().
      found[each.project == top_name
                ? kTopPath
                : path_within(each.project_directory, top_.top()).value_or(kTopPath)]
          .push_back(each);
    }
    for (auto& [path, containers] : found)
      note(path, add_known(path, std::move(containers), former.projects.contains(path)));
    // The files below a project at the top may be parts of its definition.
    for (const std::string& path :
         has_top ? std::set<std::string>() : directories_with_definition(top_.top())) {
      if (!found.contains(path)) note(path, add_if_down(path));
    }
    for (const ImportedProject& each : projects_) {
      ProjectDefinition definition = each.definition;
      for (const auto& [name, path] : claims_) definition.volumes.try_emplace(name);
      if (!each.containers.empty() || each.directory.relative() == kTopPath)
        note(each.directory.relative(), check(each, definition, options, former));
    }
    if (!refusals_.empty()) return refuse_project(fmt::format("{}", fmt::join(refusals_, "\n")));
    if (projects_.empty())
      return refuse_project("There is no compose.yaml in " + top_.top().string() +
                            ", or below it.");
    name_what_stays();
    return std::move(projects_);
  }

 private:
  void note(const std::string& path, const Result<void>& result) {
    if (!result) refusals_.push_back(about_project(path, result.error().message));
  }

  Result<void> add_known(const std::string& path, std::vector<Container> containers,
                         bool is_recorded) {
    const ProjectDirectory directory = top_.at(path);
    Result<ProjectDefinition> definition = directory.load_definition();
    if (!definition) {
      const Result<void> same = check_same_arguments(directory, nullptr, containers);
      if (containers.empty() && is_recorded) return fail(definition);
      return refuse_project(definition.error().message + "\n" +
                            (same ? "A host takes variables from .env, and not from your shell."
                                  : same.error().message));
    }
    for (const Container& each : containers) {
      if (each.project == definition->name) continue;
      return refuse_project("The container " + each.name + " is of the project " + each.project +
                            ", but the directory's is named " + definition->name +
                            ". Put `COMPOSE_PROJECT_NAME=" + each.project + "` into .env.");
    }
    for (const Container& each : containers_) {
      if (each.project == definition->name &&
          std::ranges::count(containers, each.id, &Container::id) == 0)
        return refuse_project("The container " + each.name +
                              " is of another project of that name, in " +
                              each.project_directory.string() + ".");
    }
    return add({.directory = directory,
                .definition = std::move(*definition),
                .containers = std::move(containers)});
  }

  // Deeper down, a definition without Docker volumes is more likely an example in a source tree.
  Result<void> add_if_down(const std::string& path) {
    const ProjectDirectory directory = top_.at(path);
    const Result<ProjectDefinition> definition = directory.load_definition();
    const std::string name = definition ? definition->name : directory.path().filename().string();
    if (std::ranges::count(containers_, name, &Container::project) != 0) return {};
    const auto data = std::ranges::find_if(volumes_, [&](const DockerVolume& each) {
      return each.kind == DockerVolume::Kind::ordinary &&
             (each.project == name || (definition && definition->volumes.contains(each.name)));
    });
    if (data == volumes_.end() && (!definition || path.contains('/'))) return {};
    if (!definition)
      return refuse_project("Its Docker volume " + data->name + " cannot be imported. " +
                            definition.error().message);
    for (const ImportedProject& other : projects_) {
      if (other.definition.name != name) continue;
      if (data == volumes_.end()) return {};
      return refuse_project("The project in " + other.directory.relative() + " is named " + name +
                            " too, so either may own the Docker volume " + data->name +
                            ". Rename one of them.");
    }
    return add({.directory = directory, .definition = *definition});
  }

  // Of projects that name the same Docker volume, the first gets its files.
  Result<void> add(ImportedProject project) {
    for (const DockerVolume& each : volumes_) {
      if (!project.definition.volumes.contains(each.name)) continue;
      if (each.kind == DockerVolume::Kind::elsewhere) return volume_in_the_way(each.name);
      if (each.kind == DockerVolume::Kind::ordinary && !claims_.contains(each.name))
        project.ordinary.push_back(each);
    }
    for (const auto& [name, key] : project.definition.volumes)
      claims_.try_emplace(name, project.directory.relative());
    projects_.push_back(std::move(project));
    return {};
  }

  static Result<void> check(const ImportedProject& project, const ProjectDefinition& definition,
                            const ComposeOptions& options, const VolumeRecord& former) {
    if (auto same = check_import_of(project.directory, definition, project.containers, options);
        !same)
      return same;
    // An interrupted import may have removed them, after this check had passed.
    if (project.directory.relative() != kTopPath || former.projects.contains(kTopPath) ||
        std::ranges::any_of(project.containers, &Container::is_service))
      return {};
    return refuse_project(
        "The project has no containers, so nothing shows with which files and variables it runs. "
        "Run "
        "`docker compose create`, as the same user and with the same options as your usual `up`.");
  }

  void name_what_stays() const {
    std::set<std::string> rest;
    for (const Container& each : containers_) {
      if (!each.is_running || is_defined_in(each, top_.top())) continue;
      rest.insert(each.project.empty()
                      ? "the container " + each.name
                      : "the project " + each.project + " in " + each.project_directory.string());
    }
    for (const DockerVolume& each : volumes_) {
      const auto uses = [&each](const Container& container) {
        return container.uses_volume(each.name);
      };
      if (each.kind == DockerVolume::Kind::ordinary && !each.project.empty() &&
          !claims_.contains(each.name) && std::ranges::none_of(containers_, uses))
        rest.insert("the unused Docker volume " + each.name);
    }
    if (!rest.empty())
      spdlog::warn("Not defined in {}, so left on this machine: {}.", top_.top().string(),
                   fmt::join(rest, ", "));
  }

  const ProjectDirectory& top_;
  // All of the machine.
  const std::vector<Container> containers_;
  const std::vector<DockerVolume> volumes_;
  std::vector<ImportedProject> projects_;
  // The path of each Docker volume's project.
  std::map<std::string, std::string> claims_;
  std::vector<std::string> refusals_;
};

}  // namespace

Result<std::vector<ImportedProject>> survey_for_import(const ProjectDirectory& top,
                                                       const VolumeRecord& former,
                                                       const ComposeOptions& options) {
  Result<std::vector<Container>> containers = inspect_containers(list_containers());
  Result<std::vector<DockerVolume>> volumes =
      containers ? DockerVolume::list(top.top()) : fail(containers);
  if (!volumes) return fail(volumes);
  return ImportSurvey(top, std::move(*containers), std::move(*volumes)).run(former, options);
}

Result<std::vector<Container>> containers_in_import(const std::vector<ImportedProject>& projects,
                                                    const std::filesystem::path& top) {
  const Result<std::vector<ListedContainer>> all = list_containers();
  if (!all) return fail(all);
  for (const ListedContainer& each : *all) {
    const auto has_files = [&](const ContainerMount& mount) {
      if (mount.volume.empty()) return each.is_running && leads_into(mount.source, top);
      return std::ranges::any_of(projects, [&](const ImportedProject& project) {
        return project.definition.volumes.contains(mount.volume);
      });
    };
    if (!is_defined_in(each, top) && std::ranges::any_of(each.mounts, has_files))
      return refuse_project(
          "The container " + each.name +
          " uses the project's files. Remove it first, or move its own project below " +
          top.string() + ".");
  }
  return inspect_containers(all, [&top](const auto& each) { return is_defined_in(each, top); });
}

}  // namespace quorate::volume
