// A lock in a directory that several processes can reach, perhaps on several hosts. One of them
// holds it at a time, and the system releases it when that process dies. It is only as good as the
// locks of the file system.
#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "base/files/file.hpp"
#include "base/util/error.hpp"

namespace quorate {

class DirectoryLock {
 public:
  // Takes the lock `directory`/lock, creating both if necessary, and writes `holder` into it for
  // people to read. Returns null if another process holds it; does not wait. Errors: io_error.
  static Result<std::unique_ptr<DirectoryLock>> try_take(const std::filesystem::path& directory,
                                                         const std::string& holder);

 private:
  explicit DirectoryLock(const std::filesystem::path& path) : file_(path, O_CREAT | O_RDWR) {}
  const File file_;
};

}  // namespace quorate
