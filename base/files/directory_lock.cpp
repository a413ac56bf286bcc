#include "base/files/directory_lock.hpp"

#include <sys/file.h>

#include <cerrno>
#include <cstring>
#include "base/files/durable_directories.hpp"

namespace quorate {

Result<std::unique_ptr<DirectoryLock>> DirectoryLock::try_take(
    const std::filesystem::path& directory, const std::string& holder) {
  const std::filesystem::path path = directory / "lock";
  const auto failed = [&](const std::string& why) {
    return fail(ErrorCode::io_error, "cannot lock " + path.string() + ": " + why);
  };
  const std::error_code error = create_durable_directories(directory);
  if (error) return failed(error.message());
  std::unique_ptr<DirectoryLock> lock(new DirectoryLock(path));
  const int file = lock->file_.descriptor();
  if (file < 0) return failed(std::strerror(errno));
  if (::flock(file, LOCK_EX | LOCK_NB) != 0) {
    if (errno == EWOULDBLOCK) return nullptr;
    return failed(std::strerror(errno));
  }
  const std::string text = holder + "\n";
  const bool written = ::ftruncate(file, 0) == 0 && ::write(file, text.data(), text.size()) >= 0;
  if (!written) return failed(std::strerror(errno));
  return lock;
}

}  // namespace quorate
