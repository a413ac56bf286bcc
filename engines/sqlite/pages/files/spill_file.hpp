// Bytes that need not survive the process. The first ones are in memory, as far as the budget
// allows, and the rest in a file without a name beside the database.
//
// Threads: one at a time. Throws ThrownError with disk_full or io_error.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/files/disk.hpp"
#include "base/util/cache_share.hpp"
#include "engines/sqlite/base/footprint.hpp"

namespace quorate::pages {

class SpillFile {
 public:
  // Left alone, the system would gather gigabytes of a file, and everything else on the disk would
  // wait for them. So it is synced whenever it has grown by this much.
  static constexpr std::int64_t kSyncBytes = 64L * 1024 * 1024;

  SpillFile(std::filesystem::path database, std::size_t memory_bytes,
            std::size_t kept_bytes = Footprint{}.kept_bytes)
      : database_(std::move(database)), max_memory_bytes_(memory_bytes), kept_bytes_(kept_bytes) {}

  std::uint64_t size() const { return size_; }
  // Precondition: that byte has been written.
  bool is_in_file(std::uint64_t at) const { return at >= memory_bytes_; }
  void write(std::uint64_t at, std::string_view bytes);
  // Precondition: the range has been written.
  void read(std::uint64_t at, std::size_t size, std::string& bytes);
  // Frees the disk space, and the memory if it is more than `kept_bytes`.
  void clear();

 private:
  void grow_memory(std::uint64_t bytes);

  const std::filesystem::path database_;
  const std::size_t max_memory_bytes_;
  const std::size_t kept_bytes_;
  CacheShare share_;
  // Where the file begins. It does not change while there is one.
  std::size_t memory_bytes_ = 0;
  // In blocks of one size, which the allocator can reuse for any other database.
  std::vector<std::string> memory_;
  std::unique_ptr<DiskFile> file_;
  std::uint64_t size_ = 0;
};

}  // namespace quorate::pages
