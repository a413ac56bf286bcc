#include "clients/volume/host/directory_guard.hpp"

#include <linux/fs.h>
#include <spdlog/spdlog.h>
#include <sys/ioctl.h>

#include "base/files/file.hpp"
#include "clients/fuse/mount_point.hpp"

namespace quorate::volume {
namespace {

Result<void> set_immutable(const std::filesystem::path& directory, bool is_immutable) {
  fuse::remove_dead_mount(directory);
  const File file(directory, O_RDONLY | O_DIRECTORY);
  if (!file.is_open()) return file_error("open", directory);
  int flags = 0;
  const bool has_flags = ::ioctl(file.descriptor(), FS_IOC_GETFLAGS, &flags) == 0;
  if (((flags & FS_IMMUTABLE_FL) != 0) == is_immutable) return {};
  flags ^= FS_IMMUTABLE_FL;
  if (has_flags && ::ioctl(file.descriptor(), FS_IOC_SETFLAGS, &flags) == 0 && file.sync())
    return {};
  return file_error("change the immutable flag of", directory);
}

}  // namespace

void guard_directory(const std::filesystem::path& directory) {
  if (const Result<void> guarded = set_immutable(directory, true); !guarded) {
    spdlog::warn(
        "A program that starts while the volume is not mounted could write files that are not "
        "replicated. {}",
        guarded.error().message);
  }
}

Result<void> unguard_directory(const std::filesystem::path& directory) {
  return set_immutable(directory, false);
}

}  // namespace quorate::volume
