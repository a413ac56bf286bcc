// Mounts FuseFiles on a directory. If the process is killed, a watcher unmounts it.
#pragma once

#include <filesystem>

#include "clients/fuse/fuse_session.hpp"
#include "clients/mount/fuse_files.hpp"

namespace quorate::mount {

// Creates the directory, or frees it of a dead mount of ours, and returns its absolute path.
// Error: FUSE is not available, or the directory is not empty.
Result<std::filesystem::path> prepare_empty_mount_point(const std::filesystem::path& directory);

// Both must live as long as the process.
Result<void> mount_files(fuse::FuseSession& fuse, FuseFiles& files);

}  // namespace quorate::mount
