#include "clients/volume/compose/named_volumes.hpp"

#include <spdlog/spdlog.h>
#include <sys/stat.h>

#include "base/files/file.hpp"
#include "clients/child/child_program.hpp"
#include "clients/cpp/api_client.hpp"
#include "clients/fuse/mount_point.hpp"
#include "clients/volume/compose/containers.hpp"
#include "clients/volume/copy/originals.hpp"
#include "clients/volume/host/path_checks.hpp"

namespace quorate::volume {
namespace {

constexpr std::chrono::hours kMaxVolumeCopyTime{24};
constexpr std::chrono::minutes kVolumeRemovalTime{10};
constexpr std::size_t kComparedBytes = 1024UL * 1024;

bool have_same_bytes(const std::filesystem::path& left, const std::filesystem::path& right) {
  const File first(left, O_RDONLY | O_NOFOLLOW);
  const File second(right, O_RDONLY | O_NOFOLLOW);
  for (std::uint64_t at = 0;; at += kComparedBytes) {
    std::string one;
    std::string other;
    if (!read_at(first, at, kComparedBytes, one) || !read_at(second, at, kComparedBytes, other) ||
        one != other)
      return false;
    if (one.size() < kComparedBytes) return true;
  }
}

// What cannot be read counts as different.
bool is_true_copy(const std::filesystem::path& original, const std::filesystem::path& copy) {
  struct stat one = {};
  struct stat other = {};
  if (::lstat(original.c_str(), &one) != 0 || ::lstat(copy.c_str(), &other) != 0 ||
      one.st_mode != other.st_mode || one.st_uid != other.st_uid || one.st_gid != other.st_gid)
    return false;
  if (S_ISREG(one.st_mode)) return have_same_bytes(original, copy);
  if (std::error_code error; S_ISLNK(one.st_mode))
    return read_symlink(original, error) == read_symlink(copy, error) && !error;
  if (!S_ISDIR(one.st_mode)) return true;
  const Result<std::vector<std::string>> names = names_in(original);
  const Result<std::vector<std::string>> copied = names_in(copy);
  return names && copied && *names == *copied &&
         std::ranges::all_of(*names, [&](const std::string& name) {
           return is_true_copy(original / name, copy / name);
         });
}

Result<void> make_true_copy(const std::filesystem::path& original,
                            const std::filesystem::path& copy) {
  const Result<std::string> copied =
      child::run_program({.words = {"cp", "-a", "-T", original, copy}, .time = kMaxVolumeCopyTime});
  if (!copied) return fail(copied);
  if (!is_true_copy(original, copy))
    return fail(ErrorCode::io_error, original.string() + " has changed while it was copied.");
  return {};
}

DockerVolume docker_volume_in(const JsonTree& json, const std::filesystem::path& top) {
  using Kind = DockerVolume::Kind;
  DockerVolume volume{.name = json_text(json, "Name"),
                      .kind = Kind::elsewhere,
                      .project = json_text(json_field(json, "Labels"), kProjectLabel),
                      .files = json_text(json, "Mountpoint")};
  if (json_text(json, "Driver") != "local") return volume;
  const JsonTree& options = json_field(json, "Options");
  const std::filesystem::path device = json_text(options, "device");
  volume.bound_path = path_bound_by(options);
  if (options.empty()) volume.kind = Kind::ordinary;
  if (device.is_absolute() && leads_into(device, top)) volume.kind = Kind::replicated;
  return volume;
}

}  // namespace

Result<DockerVolume> DockerVolume::find(const std::string& name, const std::filesystem::path& top) {
  const Result<JsonTree> json = ask_docker({.path = "/volumes/" + url_encoded(name)});
  if (!json && json.error().code == ErrorCode::not_found) return DockerVolume{.name = name};
  if (!json) return fail(json);
  return docker_volume_in(*json, top);
}

Result<std::vector<DockerVolume>> DockerVolume::list(const std::filesystem::path& top) {
  const Result<JsonTree> json = ask_docker({.path = "/volumes"});
  if (!json) return fail(json);
  std::vector<DockerVolume> volumes;
  for (const JsonTree& each : json_field(*json, "Volumes"))
    volumes.push_back(docker_volume_in(each, top));
  return volumes;
}

bool DockerVolume::is_of_host() const {
  const std::filesystem::path parent = std::filesystem::path(bound_path).parent_path().filename();
  return kind == Kind::replicated && (parent == kVolumesDirectory || parent == kVolumesByName);
}

std::string path_bound_by(const JsonTree& options) {
  const std::string device = json_text(options, "device");
  return json_text(options, "o").contains("bind") && device.starts_with('/') ? device : "";
}

std::unexpected<Error> volume_in_the_way(const std::string& name) {
  return fail(ErrorCode::precondition_failed,
              "This machine has a Docker volume " + name +
                  " that is not replicated. Save what you need of it, and remove it.");
}

Result<void> remove_docker_volume(const std::string& name) {
  return tell_docker(
      {.method = "DELETE", .path = "/volumes/" + url_encoded(name), .time = kVolumeRemovalTime});
}

// Docker counts a volume's users, and 20.10 miscounts after a mount has failed, as on a
// standby. Until it restarts, it then neither removes the volume nor mounts it again.
// The dead mount stays beneath the new one, since Docker
// would otherwise give containers its own empty directory.
Result<void> clear_bound_volume(const DockerVolume& volume) {
  const Result<void> removed = remove_docker_volume(volume.name);
  if (removed || !fuse::has_dead_mount(volume.files)) return {};
  spdlog::info("Mounting the Docker volume {} again. {}", volume.name, removed.error().message);
  const Result<std::string> bound = child::run_program(
      {.words = {"sh", "-c", R"(mkdir -p "$0" && mount --no-canonicalize --bind "$0" "$1")",
                 volume.bound_path, volume.files}});
  return bound ? Result<void>() : fail(bound);
}

Result<void> copy_docker_volume(const DockerVolume& volume, const std::filesystem::path& copy) {
  std::error_code error;
  if (!exists(symlink_status(copy, error))) {
    // No key of a volume has a space.
    const std::filesystem::path incomplete = with_suffix(copy, " (incomplete)");
    create_directories(copy.parent_path(), error);
    remove_all(incomplete, error);
    Result<void> made = make_true_copy(volume.files, incomplete);
    if (made && ::rename(incomplete.c_str(), copy.c_str()) != 0) made = file_error("create", copy);
    remove_all(incomplete, error);
    if (!made) return made;
  } else if (!is_true_copy(volume.files, copy)) {
    return fail(ErrorCode::precondition_failed,
                copy.string() + " differs from the Docker volume " + volume.name +
                    ". Either may have the only copy of some data. Compare them with " +
                    volume.files.string() +
                    ", and then remove the Docker volume, or move the directory away.");
  }
  const File top(copy, O_RDONLY | O_DIRECTORY);
  if (!top.is_open() || ::syncfs(top.descriptor()) != 0) return file_error("flush", copy);
  return {};
}

}  // namespace quorate::volume
