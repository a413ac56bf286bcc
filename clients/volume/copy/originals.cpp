#include "clients/volume/copy/originals.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>

#include "base/files/file.hpp"
#include "protocol/volumes/escaped_name.hpp"

namespace quorate::volume {
namespace {

constexpr const char* kAsideName = ".before-quorate";
constexpr int kMaxAsideNumber = 100;

bool move_unless_taken(const std::filesystem::path& from, const std::filesystem::path& to) {
  if (::renameat2(AT_FDCWD, from.c_str(), AT_FDCWD, to.c_str(), RENAME_NOREPLACE) == 0) return true;
  // NFS lacks the flag.
  if (errno != EINVAL) return false;
  struct stat status{};
  if (::lstat(to.c_str(), &status) == 0) errno = EEXIST;
  return errno == ENOENT && std::rename(from.c_str(), to.c_str()) == 0;
}

Result<std::filesystem::path> move_to_free_name(const std::filesystem::path& from,
                                                const std::string& wanted) {
  for (int number = 1; number <= kMaxAsideNumber; ++number) {
    std::filesystem::path to = number == 1 ? wanted : wanted + "-" + std::to_string(number);
    if (move_unless_taken(from, to)) return to;
    if (errno != EEXIST) break;
  }
  return file_error("create", wanted);
}

bool may_change(const std::filesystem::path& path) {
  return ::faccessat(AT_FDCWD, path.c_str(), W_OK, AT_EACCESS) == 0;
}

bool is_real_directory(const std::filesystem::path& path) {
  std::error_code ignored;
  return std::filesystem::is_directory(std::filesystem::symlink_status(path, ignored));
}

}  // namespace

bool is_mount_root(const std::filesystem::path& path) {
  struct statx status{};
  return ::statx(AT_FDCWD, path.c_str(), AT_SYMLINK_NOFOLLOW, 0, &status) == 0 &&
         (status.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0;
}

Result<std::vector<std::string>> names_in(const std::filesystem::path& directory) {
  std::vector<std::string> names;
  std::error_code error;
  for (std::filesystem::directory_iterator each(directory, error), end; !error && each != end;
       each.increment(error))
    names.push_back(each->path().filename().native());
  errno = error.value();
  if (error) return file_error("list", escaped_name(directory.native()));
  std::ranges::sort(names);
  return names;
}

Result<std::vector<std::string>> original_names(const std::filesystem::path& directory) {
  Result<std::vector<std::string>> names = names_in(directory);
  if (!names) return names;
  std::erase_if(*names, [&](const std::string& name) {
    return (name == "lost+found" || name.starts_with(kAsideName)) &&
           is_real_directory(directory / name);
  });
  return names;
}

Result<bool> has_files(const std::filesystem::path& directory) {
  const Result<std::vector<std::string>> names = original_names(directory);
  if (!names) return fail(names);
  return !names->empty();
}

Result<void> check_can_set_aside(const std::filesystem::path& directory) {
  if (!may_change(directory)) return file_error("move the originals out of", directory);
  const Result<std::vector<std::string>> names = original_names(directory);
  if (!names) return fail(names);
  for (const std::string& name : *names) {
    const std::filesystem::path path = directory / name;
    // Moving a directory changes its "..".
    if (is_real_directory(path) && !may_change(path))
      return file_error("set aside the read-only directory", escaped_name(path.native()));
  }
  return {};
}

Result<std::filesystem::path> set_aside(const std::filesystem::path& directory) {
  const std::filesystem::path gathering = directory / kGatheringName;
  if (!is_partly_set_aside(directory) && ::mkdir(gathering.c_str(), S_IRWXU) != 0)
    return file_error("create", gathering);
  const Result<std::vector<std::string>> names = original_names(directory);
  if (!names) return fail(names);
  for (const std::string& name : *names) {
    if (name != kGatheringName && !move_unless_taken(directory / name, gathering / name))
      return file_error("move", escaped_name((directory / name).native()));
  }
  Result<std::filesystem::path> aside =
      move_to_free_name(gathering, directory.native() + kAsideName);
  if (!aside) aside = move_to_free_name(gathering, directory / kAsideName);
  if (!aside) return aside;
  for (const std::filesystem::path& changed : {*aside, directory}) {
    if (auto durable = sync_directory(changed); !durable) return fail(durable);
  }
  return aside;
}

bool is_partly_set_aside(const std::filesystem::path& directory) {
  return is_real_directory(directory / kGatheringName);
}

}  // namespace quorate::volume
