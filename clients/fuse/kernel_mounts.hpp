// Tells what is mounted on a directory, so that no other file system is unmounted in place of ours.
// It sends no request to that file system, which may be dead.
//
// Threads: any.
#pragma once

#include <filesystem>

namespace quorate::fuse {

// Returns the kernel's id of the topmost mount at this path, or 0 if it is unknown. Does not
// allocate, so it is safe after fork().
int kernel_mount_id(const std::filesystem::path& path);

// Returns whether that mount was made by `quorate mount` or `quorate run`.
bool is_quorate_mount(const std::filesystem::path& path);

}  // namespace quorate::fuse
