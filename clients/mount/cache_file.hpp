// A file in a mount's cache, which is never flushed.
//
// Threads: any. Errors: disk_full, io_error.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

#include "base/files/disk.hpp"
#include "base/files/file.hpp"

namespace quorate::mount {

class CacheFile {
 public:
  static Result<CacheFile> open(const std::filesystem::path& path, Disk::Access access) {
    Result<std::unique_ptr<DiskFile>> file = system_disk().open(path, access);
    if (!file) return fail(file);
    // The directory may be open to others.
    if (access != Disk::Access::read) ::chmod(path.c_str(), S_IRUSR | S_IWUSR);
    return CacheFile(path, std::move(*file));
  }

  const std::filesystem::path& path() const { return path_; }
  int descriptor() const { return descriptor_; }
  std::uint64_t size() const { return file_->size().value_or(0); }

  // Reads fewer bytes only at the end of the file.
  Result<void> read(std::uint64_t at, std::size_t size, std::string& bytes) const {
    return file_->read(at, size, bytes);
  }
  Result<void> write(std::uint64_t at, std::string_view bytes) const {
    return file_->write(at, bytes);
  }
  Result<void> resize(std::uint64_t size) const {
    if (::ftruncate(descriptor(), static_cast<off_t>(size)) == 0) return {};
    return file_error("resize", path_);
  }

 private:
  CacheFile(std::filesystem::path path, std::unique_ptr<DiskFile> file)
      : path_(std::move(path)), file_(std::move(file)), descriptor_(file_->descriptor()) {}

  std::filesystem::path path_;
  std::unique_ptr<DiskFile> file_;
  int descriptor_;
};

}  // namespace quorate::mount
