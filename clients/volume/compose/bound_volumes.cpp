#include "clients/volume/compose/bound_volumes.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "clients/volume/compose/record_keeper.hpp"

namespace quorate::volume {
namespace {

// A project that was a volume of its own brings its .volumes. Docker keeps other users out of its
// own volumes too.
constexpr const char* kCreateVolumeDirectory = R"sh(
mkdir -p -m 700 "$(dirname "$0")" || exit
if [ "$0" != "$1" ] && [ -d "$1" ]; then
  [ ! -e "$0" ] || { echo "Both $0 and $1 have files of one Docker volume. Move one away." >&2; exit 1; }
  mv -T "$1" "$0" || exit
  rmdir "$(dirname "$1")" 2>/dev/null
fi
umask 022 && mkdir -p "$0")sh";

std::filesystem::path place_by_key(const ProjectDirectory& directory, const std::string& key) {
  return directory.path() / kVolumesDirectory / key;
}

// Without a key, it has no labels of Compose.
Result<void> bind_docker_volume(const std::string& name, const std::filesystem::path& files,
                                const std::string& project, const std::string& key) {
  JsonTree body{{"Name", name},
                {"Driver", "local"},
                {"DriverOpts", {{"type", "none"}, {"o", "bind"}, {"device", files}}}};
  if (!key.empty() && !project.empty())
    body["Labels"] = {{kProjectLabel, project}, {"com.docker.compose.volume", key}};
  const Result<JsonTree> created =
      ask_docker({.method = "POST", .path = "/volumes/create", .body = body});
  return created ? Result<void>() : fail(created);
}

Result<void> create_volume_at(const std::filesystem::path& place, const ProjectDirectory& directory,
                              const std::string& project, const std::string& name,
                              const std::string& key) {
  const std::filesystem::path files = directory.top() / place;
  const std::filesystem::path brought =
      directory.relative() == kTopPath ? files : place_by_key(directory, key);
  if (auto made = directory.run({"sh", "-c", kCreateVolumeDirectory, files, brought}); !made)
    return fail(made);
  return bind_docker_volume(name, files, project, key);
}

// Another project may have named it first.
Result<std::filesystem::path> find_place(const ProjectDirectory& directory, const std::string& name,
                                         const std::string& key, CopyReader& files) {
  const Result<VolumeRecord> record = read_volume_record(files);
  if (!record) return fail(record);
  if (const auto of_top = record->top_volumes.find(name);
      of_top != record->top_volumes.end() && directory.relative() != kTopPath) {
    std::filesystem::path place = std::filesystem::path(kVolumesDirectory) / of_top->second;
    if (files.status_at(place)) return place;
  }
  const std::filesystem::path by_name = std::filesystem::path(kVolumesByName) / name;
  return files.status_at(by_name) ? by_name : place_of_volume(directory, name, key);
}

}  // namespace

std::filesystem::path place_of_volume(const ProjectDirectory& directory, const std::string& name,
                                      const std::string& key) {
  return directory.relative() == kTopPath ? std::filesystem::path(kVolumesDirectory) / key
                                          : std::filesystem::path(kVolumesByName) / name;
}

Result<void> create_bound_volume(const ProjectDirectory& directory, const std::string& project,
                                 const std::string& name, const std::string& key) {
  return create_volume_at(place_of_volume(directory, name, key), directory, project, name, key);
}

Result<void> create_bound_volumes(const ProjectDirectory& directory,
                                  const ProjectDefinition& project) {
  for (const auto& [name, key] : project.volumes) {
    const Result<DockerVolume> volume = DockerVolume::find(name, directory.top());
    if (!volume) return fail(volume);
    if (volume->kind == DockerVolume::Kind::replicated) continue;
    if (volume->kind != DockerVolume::Kind::missing) return volume_in_the_way(name);
    if (auto created = create_bound_volume(directory, project.name, name, key); !created)
      return created;
  }
  return {};
}

Result<void> provide_bound_volumes(const ProjectDirectory& directory,
                                   const ProjectDefinition& project, CopyReader& files) {
  const auto exists = [&](const std::filesystem::path& path) {
    return files.status_at(path.lexically_relative(directory.top())).has_value();
  };
  for (const auto& [name, key] : project.volumes) {
    // The user's command and the project's own thread may both come here.
    static Mutex providing;
    const MutexLock lock(providing);
    const Result<DockerVolume> volume = DockerVolume::find(name, directory.top());
    if (!volume) return fail(volume);
    const bool is_missing = volume->kind == DockerVolume::Kind::missing;
    const bool brings_files = directory.relative() != kTopPath &&
                              exists(place_by_key(directory, key)) &&
                              volume->bound_path != place_by_key(directory, key);
    if (!is_missing && (!volume->is_of_host() || (exists(volume->bound_path) && !brings_files)))
      continue;
    const Result<std::filesystem::path> place = find_place(directory, name, key, files);
    if (!place) return fail(place);
    // Docker refuses while a container has the volume.
    if (!is_missing && volume->bound_path != directory.top() / *place &&
        !remove_docker_volume(name))
      continue;
    if (auto created = create_volume_at(*place, directory, project.name, name, key); !created)
      return created;
    spdlog::info("Created the Docker volume {}, with the files in {}.", name,
                 (directory.top() / *place).string());
  }
  return {};
}

Result<void> create_stored_volumes(const std::filesystem::path& top, const VolumeRecord& record,
                                   const std::vector<std::string>& names) {
  std::map<std::string, std::filesystem::path> places;
  for (const auto& [name, key] : record.top_volumes) places[name] = top / kVolumesDirectory / key;
  for (const std::string& name : names) {
    if (is_name_of_docker_volume(name)) places[name] = top / kVolumesByName / name;
  }
  const Result<std::vector<DockerVolume>> present = DockerVolume::list(top);
  if (!present) return fail(present);
  for (const DockerVolume& each : *present) places.erase(each.name);
  for (const auto& [name, place] : places) {
    ProjectRecord project;
    for (const auto& [path, each] : record.projects) {
      if (project.name.empty() && each.bound_volumes.contains(name)) project = each;
    }
    if (auto bound = bind_docker_volume(name, place, project.name, project.bound_volumes[name]);
        !bound)
      return bound;
  }
  return {};
}

std::vector<std::string> names_of_stored_volumes(CopyReader& files) {
  const OrErrno<struct stat> directory = files.status_at(kVolumesByName);
  if (!directory) return {};
  return files.names(directory->st_ino).value_or(std::vector<std::string>());
}

Result<void> record_bound_volumes(const ProjectDirectory& directory,
                                  const ProjectDefinition& project, ProjectRecord& record) {
  std::erase_if(record.bound_volumes,
                [&](const auto& each) { return !project.volumes.contains(each.first); });
  for (const auto& [name, key] : project.volumes) {
    const Result<DockerVolume> volume = DockerVolume::find(name, directory.top());
    if (!volume) return fail(volume);
    if (!volume->is_of_host()) continue;
    record.bound_volumes.erase(name);
    if (volume->bound_path == directory.top() / place_of_volume(directory, name, key))
      record.bound_volumes[name] = key;
  }
  return {};
}

}  // namespace quorate::volume
