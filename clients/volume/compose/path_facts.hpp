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
};

// Returns them in the same order.
Result<std::vector<PathFacts>> examine_paths(const std::vector<std::string>& paths);

}  // namespace quorate::volume
