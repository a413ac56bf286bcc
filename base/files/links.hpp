// A database's path may be a symbolic link, for example to another disk. SQLite keeps its own files
// (-wal, -shm, -journal) beside the link's target. Quorate's are beside the link.
#pragma once

#include <filesystem>

namespace quorate {

// Returns the file that the path leads to, which need not exist. A path that is no link stays as it
// is.
inline std::filesystem::path link_target(std::filesystem::path path) {
  constexpr int kMostLinks = 40;
  std::error_code error;
  for (int links = 0; links < kMostLinks && std::filesystem::is_symlink(path, error); ++links)
    path = path.parent_path() / std::filesystem::read_symlink(path, error);
  return path;
}

}  // namespace quorate
