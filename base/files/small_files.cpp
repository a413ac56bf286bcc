#include "base/files/small_files.hpp"

#include <sys/stat.h>

#include <cerrno>
#include <cstdio>

#include "base/files/file.hpp"

namespace quorate {
namespace {

// Returns the name of a durable file beside `path`.
Result<std::filesystem::path> write_beside(const std::filesystem::path& path, std::string_view text,
                                           mode_t mode, const struct stat* owned_like) {
  std::string name = path.string() + ".XXXXXX";
  const int file = ::mkostemp(name.data(), O_CLOEXEC);
  if (file < 0) return file_error("create", path);
  if (owned_like != nullptr) [[maybe_unused]]
    const int ignored = ::fchown(file, owned_like->st_uid, owned_like->st_gid);
  // That is what a short write means.
  errno = ENOSPC;
  const bool is_written = ::write(file, text.data(), text.size()) == std::ssize(text) &&
                          ::fchmod(file, mode) == 0 && ::fsync(file) == 0;
  Result<std::filesystem::path> written = name;
  if (!is_written) {
    written = file_error("write", path);
    ::unlink(name.c_str());
  }
  ::close(file);
  return written;
}

}  // namespace

Result<void> write_new_file(const std::filesystem::path& path, std::string_view text) {
  if (std::error_code absent; exists(symlink_status(path, absent))) {
    errno = EEXIST;
    return file_error("create", path);
  }
  const auto written = write_beside(path, text, path.extension() == ".key" ? 0600 : 0644, nullptr);
  if (!written) return fail(written);
  if (std::rename(written->c_str(), path.c_str()) != 0) return file_error("create", path);
  return sync_directory(directory_of(path));
}

Result<void> replace_small_file(const std::filesystem::path& path, std::string_view text) {
  std::error_code missing;
  const std::filesystem::path target = std::filesystem::canonical(path, missing);
  struct stat former{};
  if (::stat(path.c_str(), &former) != 0 || missing) return file_error("find", path);
  const auto written = write_beside(target, text, former.st_mode & ALLPERMS, &former);
  if (!written) return fail(written);
  if (std::rename(written->c_str(), target.c_str()) == 0)
    return sync_directory(directory_of(target));
  auto failure = file_error("replace", path);
  ::unlink(written->c_str());
  return failure;
}

}  // namespace quorate
