// Files as the system sees them, for code that must know what is on the disk.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <filesystem>
#include <string>
#include <utility>

#include "base/files/owned_descriptor.hpp"
#include "base/util/error.hpp"

namespace quorate {

// An open file, closed on destruction. If opening it fails, errno says why.
class File {
 public:
  File(const std::filesystem::path& path, int flags)
      : descriptor_(::open(path.c_str(), flags | O_CLOEXEC, 0644)) {}
  bool is_open() const { return descriptor_.is_open(); }
  int descriptor() const { return descriptor_.get(); }
  // Makes the file durable; for a directory, the names in it. If it returns false, errno says why.
  bool sync() const { return is_open() && ::fsync(descriptor()) == 0; }

 private:
  OwnedDescriptor descriptor_;
};

// Appends the suffix to the last component of the path.
inline std::filesystem::path with_suffix(std::filesystem::path path, const char* suffix) {
  return path += suffix;
}

// Converts errno after a failed attempt to `what` the file into disk_full or io_error.
std::unexpected<Error> file_error(const std::string& what, const std::filesystem::path& path);

// Makes the names in the directory durable. Errors: disk_full, io_error.
Result<void> sync_directory(const std::filesystem::path& directory);

// Reads up to `size` bytes from offset `at`; fewer only at the end of the file. If it returns
// false, errno says why.
bool read_at(const File& file, std::uint64_t at, std::size_t size, std::string& bytes);

inline std::filesystem::path directory_of(const std::filesystem::path& path) {
  return path.has_parent_path() ? path.parent_path() : std::filesystem::path(".");
}

}  // namespace quorate
