// The files that a directory has before it becomes a volume. Nothing here deletes or replaces one.
// The paths are canonical, and all errors are io_error or disk_full.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "base/util/error.hpp"

namespace quorate::volume {

// The originals gather in this directory first, so that an interrupted move can be recognised.
inline constexpr const char* kGatheringName = ".quorate-moving";

bool is_mount_root(const std::filesystem::path& path);

// Returns them in the order of their bytes.
Result<std::vector<std::string>> names_in(const std::filesystem::path& directory);
// The same without lost+found, and without originals that were set aside within the directory.
Result<std::vector<std::string>> original_names(const std::filesystem::path& directory);

// Whether a mount would hide files that are not imported.
Result<bool> has_files(const std::filesystem::path& directory);

// Checks the permissions that set_aside() needs, and changes nothing.
Result<void> check_can_set_aside(const std::filesystem::path& directory);
// Moves the originals into a new directory, and returns that. It is beside this one if possible,
// and otherwise within it. The directory itself stays, since it may be mounted or current
// somewhere. A second call completes an interrupted one.
Result<std::filesystem::path> set_aside(const std::filesystem::path& directory);
bool is_partly_set_aside(const std::filesystem::path& directory);

}  // namespace quorate::volume
