#include "clients/volume/compose/mount_hazards.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "clients/volume/copy/path_kinds.hpp"
#include "engines/sqlite/format/database_header.hpp"
#include "engines/sqlite/format/side_files.hpp"

namespace quorate::volume {
namespace {

using PathKind = PathFacts::Kind;

// All hosts can have the same files on these.
constexpr std::array kNetworkFileSystems{
    "9p",           "afs",          "beegfs",         "ceph",         "cifs",      "fuse.ceph-fuse",
    "fuse.gcsfuse", "fuse.juicefs", "fuse.glusterfs", "fuse.mfs",     "fuse.s3fs", "fuse.rclone",
    "fuse.sshfs",   "gfs2",         "fuse.seaweedfs", "fuse.quorate", "gpfs",      "lustre",
    "nfs",          "nfs4",         "ocfs2",          "smb3",         "virtiofs"};
constexpr std::uint64_t kSmallestPageBytes = 512;
// A hundred random bytes have about 83 different values. Text and other formats have far fewer.
constexpr std::size_t kLeastValuesOfCiphertext = 64;

bool is_sqlite_database(const WritableMount& mount, const PathFacts& facts) {
  if (facts.kind == PathKind::directory || facts.kind == PathKind::special) return false;
  if (!mount.side_file.empty() || format::has_sqlite_magic(facts.start)) return true;
  // Docker creates a directory in place of a missing file.
  if (facts.kind == PathKind::empty_directory)
    return has_database_name(mount.source) && has_database_name(mount.target);
  if (!has_database_name(mount.source) && !has_database_name(mount.target)) return false;
  return facts.bytes == 0 ||
         (facts.bytes % kSmallestPageBytes == 0 &&
          std::set(facts.start.begin(), facts.start.end()).size() >= kLeastValuesOfCiphertext);
}

std::string as_in_definition(const std::filesystem::path& path, const HazardPlace& place) {
  if (!is_within(path, place.top)) return path;
  return (is_within(path, place.project) ? "./" : "") +
         path.lexically_relative(place.project).string();
}

// `docker cp` mounts the database, so it must come before the move.
std::string advice_for_database(const WritableMount& mount, const PathFacts& facts,
                                const HazardPlace& place) {
  const std::filesystem::path source = mount.source;
  const std::filesystem::path target = mount.target;
  // Any other directory of the container may have the application's code.
  const bool can_stay = is_within(source.parent_path().parent_path(), place.project) &&
                        source.filename() == target.filename() &&
                        source.parent_path().filename() == target.parent_path().filename();
  const std::string home =
      can_stay ? as_in_definition(source.parent_path(), place) : "./" + mount.service + "-database";
  std::string text = fmt::format(
      "The service {} mounts the database {} as a single file, so its WAL or journal stays in the "
      "container, and a takeover would lose commits. With the service stopped, ",
      mount.service, as_in_definition(source, place));
  if (!can_stay) text += fmt::format("create {}, ", home);
  if (!mount.side_file.empty() && facts.kind != PathKind::file) text += "put the database back, ";
  if (!mount.container.empty()) {
    text += fmt::format("run `docker cp {}:{}{} {}/`{}, ", mount.container, mount.target,
                        mount.side_file.empty() ? format::kWalSuffix : mount.side_file, home,
                        mount.side_file.empty() ? " in case that file exists" : "");
  }
  if (can_stay)
    return text + fmt::format("write `{}:{}` instead.", home, target.parent_path().string());
  return text + fmt::format(
                    "move the database to {0}/{1}, write `{0}:/database` instead, and have the "
                    "application open /database/{1}.",
                    home, target.filename().string());
}

std::string advice_for_outside(const WritableMount& mount, const PathFacts& facts) {
  const bool is_bind = mount.volume.empty();
  const std::string place = is_bind ? facts.path.string() : mount.volume;
  const std::string name = place == "/" ? "data" : std::filesystem::path(place).filename().string();
  return fmt::format(
      "The service {0} can write to {1}{2}, which is not replicated, so a takeover would lose "
      "that data. Move it to an unused name in the project's directory, and mount that, as in "
      "`./{3}:{4}`. If the service only reads there, add `:ro`. If each host may have its own, "
      "repeat `quorate run` with `--accept-outside {2}`.",
      mount.service, is_bind ? "" : "the Docker volume ", place, name, mount.target);
}

}  // namespace

bool is_accepted_path(const std::filesystem::path& path, const std::set<std::string>& accepted) {
  return std::ranges::any_of(accepted, [&](const std::string& each) {
    return each.starts_with('/') && is_within(path, each);
  });
}

std::optional<Hazard> hazard_of_mount(const WritableMount& mount, const PathFacts& facts,
                                      const HazardPlace& place,
                                      const std::set<std::string>& accepted) {
  const auto hazard = [&](std::string message, bool is_database = false) {
    const std::string& source = mount.volume.empty() ? facts.path.native() : mount.volume;
    return Hazard{.key = mount.service + '\n' + source,
                  .message = std::move(message),
                  .is_database = is_database};
  };
  if (accepted.contains(mount.volume)) return std::nullopt;
  if (mount.source.empty()) return hazard(advice_for_outside(mount, facts));
  const bool is_inside = is_within(facts.path, place.top) && !facts.is_on_mount_below;
  if (!is_inside &&
      (is_accepted_path(facts.path, accepted) || is_accepted_path(mount.source, accepted)))
    return std::nullopt;
  if (!mount.is_beside_its_directory && is_sqlite_database(mount, facts))
    return hazard(advice_for_database(mount, facts, place), true);
  if (is_inside || facts.kind == PathKind::special || is_system_path(facts.path) ||
      std::ranges::count(kNetworkFileSystems, facts.file_system) != 0)
    return std::nullopt;
  return hazard(advice_for_outside(mount, facts));
}

}  // namespace quorate::volume
