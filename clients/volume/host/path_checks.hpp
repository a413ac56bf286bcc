// Finds the mistakes in a host's paths that would otherwise show only after a takeover.
//
// Threads: any. The volume's directory is canonical.
#pragma once

#include "clients/volume/host/host_options.hpp"

namespace quorate::volume {

// Returns it from the directory on, which itself is ".", or nullopt if it leads elsewhere. Unlike
// canonical(), it follows dangling links, and never looks into the directory.
std::optional<std::filesystem::path> path_within(std::filesystem::path path,
                                                 const std::filesystem::path& directory);
inline bool leads_into(const std::filesystem::path& path, const std::filesystem::path& directory) {
  return path_within(path, directory).has_value();
}
// This one may look at it.
bool is_same_place(const std::filesystem::path& path, const std::filesystem::path& directory);

// Error: a program cannot be found, and the volume cannot supply it either.
Result<void> check_programs(const HostOptions& options);
// Error: a pattern begins with the directory's own path.
Result<void> check_local_patterns(const HostOptions& options);

}  // namespace quorate::volume
