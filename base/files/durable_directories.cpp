#include "base/files/durable_directories.hpp"

#include <cerrno>

#include "base/files/file.hpp"

namespace quorate {

std::error_code create_durable_directories(const std::filesystem::path& directory) {
  std::error_code error;
  if (std::filesystem::is_directory(directory, error)) return {};
  std::filesystem::path path;
  for (const std::filesystem::path& name : directory) {
    path /= name;
    if (std::filesystem::is_directory(path, error)) continue;
    const bool is_new = std::filesystem::create_directory(path, error);
    if (error == std::errc::file_exists) return std::make_error_code(std::errc::not_a_directory);
    if (error) return error;
    // A parent that may be written but not read cannot be synced, nor can some network shares.
    const File parent(directory_of(path), O_RDONLY | O_DIRECTORY);
    if (parent.sync() || errno == EACCES || errno == EINVAL) continue;
    error.assign(errno, std::generic_category());
    // The next attempt would otherwise take it for durable.
    if (is_new) ::rmdir(path.c_str());
    return error;
  }
  return error;
}

}  // namespace quorate
