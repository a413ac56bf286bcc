// Tells by its name what a path is. The paths are absolute and normal.
#pragma once

#include <filesystem>

namespace quorate::volume {

// Also if they are equal.
bool is_within(const std::filesystem::path& path, const std::filesystem::path& directory);

// It ends in .db, .sqlite or the like.
bool has_database_name(const std::filesystem::path& path);

// Each machine has its own, and no application keeps its data there: devices, the kernel's files,
// sockets, installed programs, certificates, the files directly in /etc, and logs.
bool is_system_path(const std::filesystem::path& path);

}  // namespace quorate::volume
