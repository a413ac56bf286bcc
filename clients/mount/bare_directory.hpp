// The directory beneath a mount. While nothing is mounted, SQLite would create an empty local
// database there, and the application would write to that. So each database that is known gets a
// link to itself there, which makes opening it fail. PHP would remember any other target.
//
// Threads: any.
#pragma once

#include <filesystem>
#include <string>
#include <system_error>

#include "base/files/file.hpp"

namespace quorate::mount {

class BareDirectory {
 public:
  // Precondition: nothing is mounted on it yet.
  explicit BareDirectory(const std::filesystem::path& path) : file_(path, O_RDONLY | O_DIRECTORY) {}

  // Whether it has nothing but such links.
  static bool is_unused(const std::filesystem::path& path, std::error_code& error) {
    for (const auto& entry : std::filesystem::directory_iterator(path, error)) {
      std::error_code no_link;
      if (std::filesystem::read_symlink(entry, no_link) != entry.path().filename()) return false;
    }
    return !error;
  }

  // A connection that has opened only the database when the mount ends would create a local WAL.
  // If this fails, the directory is not writable anyway, or has the links.
  void block(const std::string& database) const {
    for (const std::string& name : {database, database + "-wal", database + "-shm"}) {
      [[maybe_unused]] const int failed =
          ::symlinkat(name.c_str(), file_.descriptor(), name.c_str());
    }
  }

 private:
  const File file_;
};

}  // namespace quorate::mount
