// Looks at the paths that containers bind. That happens in another process, because they may be in
// the host's own mount, or hang.
//
// Threads: any. Calls block, for a few seconds at most. Error: io_error.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "base/util/error.hpp"

namespace quorate::volume {

struct PathFacts {
  // `special` is a socket, a pipe or a device.
  enum class Kind : std::uint8_t { missing, file, empty_directory, directory, special };

  // With all links followed.
  std::filesystem::path path;
  Kind kind = Kind::missing;
  // As `findmnt` names it. For a missing path, that of the nearest directory above.
  std::string file_system = {};
  // Of a file: its size, and as many bytes as a SQLite header has.
  std::uint64_t bytes = 0;
  std::string start = {};
  // See is_on_mount_below().
  bool is_on_mount_below = false;
};

// Whether the path is on another file system that is mounted inside the volume, such as a NAS. It
// does not look at the path.
bool is_on_mount_below(const std::filesystem::path& path, const std::filesystem::path& top);

// Returns them in the same order.
Result<std::vector<PathFacts>> examine_paths(const std::vector<std::string>& paths,
                                             const std::filesystem::path& top);

}  // namespace quorate::volume
