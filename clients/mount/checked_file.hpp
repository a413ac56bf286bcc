// The database file in a mount's cache, with the checksum of each page that it has.
//
// Threads: one at a time. Errors: disk_full, io_error.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

#include "clients/mount/cache_file.hpp"
#include "engines/sqlite/pages/layout/checksums.hpp"

namespace quorate::mount {

class CheckedFile {
 public:
  // Creates the file if necessary, and reads all of it.
  static Result<CheckedFile> open(const std::filesystem::path& path, std::uint32_t page_bytes);

  const CacheFile& file() const { return file_; }
  std::uint32_t page_bytes() const { return page_bytes_; }
  const pages::Checksums& checksums() const { return checksums_; }
  // Of a page of zeros.
  std::uint64_t empty_checksum(PageNumber page) const;

  // Error: corrupt, if a page does not match its checksum.
  Result<std::string> read(std::uint64_t at, std::size_t size) const;
  Result<void> write(PageNumber page, std::string_view bytes);
  Result<void> resize(PageNumber pages);

 private:
  CheckedFile(CacheFile file, std::uint32_t page_bytes)
      : file_(std::move(file)), page_bytes_(page_bytes) {}

  CacheFile file_;
  std::uint32_t page_bytes_;
  pages::Checksums checksums_;
};

}  // namespace quorate::mount
