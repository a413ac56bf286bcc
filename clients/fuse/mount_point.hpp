// Prepares a directory for a FUSE mount, and frees it of one.
//
// Threads: any.
#pragma once

#include <filesystem>
#include <string>

#include "base/util/error.hpp"

namespace quorate::fuse {

std::unexpected<Error> cannot_mount(const std::string& why);

// Error: the device cannot be opened, or the program is needed and missing.
Result<void> check_fuse(bool needs_fusermount);
// Whether this user may let other users into a mount.
bool may_allow_others();

// Whether the directory has a mount of ours whose process has ended. It cannot be listed then.
bool has_dead_mount(const std::filesystem::path& directory);
// Does nothing unless it has one.
void remove_dead_mount(const std::filesystem::path& directory);
// Unmounts the topmost file system, without waiting for its open files.
void detach_mount(const std::filesystem::path& directory);

// Creates the directory, and returns its absolute path. Error: it has a live FUSE mount.
Result<std::filesystem::path> make_mount_point(const std::filesystem::path& directory);

}  // namespace quorate::fuse
