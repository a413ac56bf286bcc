#include "clients/volume/compose/project_setup.hpp"

#include <fmt/chrono.h>
#include <spdlog/spdlog.h>

#include <algorithm>

#include "clients/volume/compose/machine_checks.hpp"
#include "clients/volume/compose/project_images.hpp"
#include "clients/volume/compose/shared_networks.hpp"

namespace quorate::volume {
namespace {

// Fills the directory of a volume, which is missing or empty, at once.
constexpr const char* kAdoptFiles = R"sh(
mkdir -p -m 700 "$(dirname "$1")" && rm -rf "$1 (incomplete)" &&
cp -a -T "$0" "$1 (incomplete)" && mv -T "$1 (incomplete)" "$1" && sync .)sh";

Result<void> compose_services(const ProjectDirectory& directory, std::vector<std::string> words,
                              const std::vector<std::string>& services, const PinnedImages& pins) {
  if (services.empty()) return {};
  // Compose still keeps the order among those that are named.
  words.insert(words.end(), {"--no-deps", "--"});
  words.insert(words.end(), services.begin(), services.end());
  return directory.compose(words, pins);
}

}  // namespace

std::vector<std::string> services_with(std::initializer_list<Wish> wishes,
                                       const ProjectDefinition& definition,
                                       const ProjectRecord& record) {
  std::vector<std::string> names;
  for (const auto& [name, service] : record.services) {
    if (definition.all_services.contains(name) && std::ranges::count(wishes, service.wish) != 0)
      names.push_back(name);
  }
  return names;
}

Result<void> ProjectSetup::create(const ProjectDirectory& directory,
                                  const ProjectDefinition& definition,
                                  const ProjectRecord& record) {
  if (auto able = check_machine(directory, definition, record); !able) return able;
  for (const auto& [name, key] : definition.volumes) {
    const Result<DockerVolume> volume = DockerVolume::find(name, directory.top());
    if (!volume) return fail(volume);
    if (volume->kind != DockerVolume::Kind::ordinary) continue;
    if (auto replaced = replace_ordinary(directory, *volume, definition); !replaced)
      return replaced;
  }
  if (auto bound = provide_bound_volumes(directory, definition, context_.files); !bound)
    return bound;
  if (auto provided = provide_networks(record); !provided) return provided;
  Result<PinnedImages> pins = provide_images(directory, definition, record, context_.records.all());
  if (!pins) return fail(pins);
  pins_ = std::move(*pins);
  if (!has_built_) {
    if (auto built = build_images(directory, definition, record); !built) return built;
    has_built_ = true;
  }
  // The definition's pull_policy could move a tag again.
  return compose_services(directory, {"up", "--no-start", "--pull", "missing"},
                          services_with({Wish::up, Wish::stopped}, definition, record), pins_);
}

Result<void> ProjectSetup::start(const ProjectDirectory& directory,
                                 const ProjectDefinition& definition,
                                 const ProjectRecord& record) const {
  return compose_services(directory,
                          {"up", "--detach", "--no-recreate", "--no-build", "--pull", "never"},
                          services_with({Wish::up}, definition, record), pins_);
}

Result<void> ProjectSetup::check_machine(const ProjectDirectory& directory,
                                         const ProjectDefinition& definition,
                                         const ProjectRecord& record) const {
  for (const std::string& name : services_with({Wish::up}, definition, record)) {
    for (const std::string& path : record.services.at(name).outside_paths) {
      if (!definition.all_services.at(name).bound_paths.contains(path)) continue;
      if (auto present = check_outside_path(path, directory.top()); !present) return present;
    }
  }
  for (const auto& [name, key] : definition.volumes) {
    const Result<DockerVolume> volume = DockerVolume::find(name, directory.top());
    if (!volume) return fail(volume);
    if (volume->kind == DockerVolume::Kind::elsewhere ||
        (volume->kind == DockerVolume::Kind::ordinary && context_.older_volumes.contains(name)))
      return volume_in_the_way(name);
  }
  // Compose would take the other's containers for this one's.
  for (const auto& [path, other] : context_.records.all().projects) {
    if (other.name == definition.name && other.is_up() && path != directory.relative() &&
        context_.files.status_at(path) &&
        (!record.is_up() || !context_.watch.known_at(path).containers.empty()))
      return fail(ErrorCode::precondition_failed, "The project in " + path + " is named " +
                                                      other.name + " too. Rename one of them.");
  }
  const Result<std::vector<ListedContainer>> containers = list_containers();
  if (!containers) return fail(containers);
  return check_project_name(definition.name, *containers, directory.top());
}

// The user's own `docker compose up` has created it, and a container may have written to it.
Result<void> ProjectSetup::replace_ordinary(const ProjectDirectory& directory,
                                            const DockerVolume& volume,
                                            const ProjectDefinition& definition) {
  const Result<std::vector<ListedContainer>> containers = list_containers();
  if (!containers) return fail(containers);
  for (const ListedContainer& each : *containers) {
    if (!each.uses_volume(volume.name)) continue;
    if (each.project != definition.name) return volume_in_the_way(volume.name);
    if (auto removed = remove_container(each, context_.options.discards_anonymous_volumes);
        !removed)
      return removed;
  }
  if (std::error_code error; std::filesystem::is_empty(volume.files, error))
    return remove_docker_volume(volume.name);
  const std::filesystem::path place =
      place_of_volume(directory, volume.name, definition.volumes.at(volume.name));
  const OrErrno<struct stat> own = context_.files.status_at(place);
  if (!own || context_.files.names(own->st_ino) == std::vector<std::string>()) {
    if (auto moved =
            directory.run({"sh", "-c", kAdoptFiles, volume.files, directory.top() / place});
        !moved)
      return fail(moved);
    spdlog::info("Moved the files of the Docker volume {} into the volume.", volume.name);
    return remove_docker_volume(volume.name);
  }
  const std::filesystem::path copy =
      context_.host.cache /
      fmt::format("set-aside-{:%Y%m%dT%H%M%SZ}-{}", fmt::gmtime(std::time(nullptr)), volume.name);
  if (auto copied = copy_docker_volume(volume, copy); !copied) return copied;
  note_ = "The Docker volume " + volume.name +
          " was not replicated, and has been replaced. Its files are in " + copy.string() + ".";
  spdlog::warn("{}", note_);
  return remove_docker_volume(volume.name);
}

}  // namespace quorate::volume
