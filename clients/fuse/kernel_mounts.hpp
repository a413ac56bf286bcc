// Tells what is mounted on a directory, so that no other file system is unmounted in place of ours.
// It sends no request to that file system, which may be dead.
//
// Threads: any.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <optional>
#include <vector>

namespace quorate::fuse {

// Returns the kernel's id of the topmost mount at this path, or 0 if it is unknown. Does not
// allocate, so it is safe after fork().
int kernel_mount_id(const std::filesystem::path& path);

// Returns the device number of the file system that the path leads to, 0 if it leads nowhere, or
// nullopt if that is unknown. Unlike a mount's id, it stays taken while any bind mount exists.
std::optional<dev_t> device_at(const std::filesystem::path& path);

// Returns whether the topmost mount was made by `quorate mount` or `quorate run`.
bool is_quorate_mount(const std::filesystem::path& path);

struct MountedFileSystem {
  std::filesystem::path directory;
  bool is_of_quorate = false;
};

// Returns all that this process sees.
std::vector<MountedFileSystem> list_mounted();

}  // namespace quorate::fuse
