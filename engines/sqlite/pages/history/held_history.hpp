// The history that the parts of a batch have brought, until the batch is committed.
//
// Threads: one at a time. Throws ThrownError with disk_full or io_error.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "engines/sqlite/pages/files/spill_file.hpp"

namespace quorate::pages {

class HeldHistory {
 public:
  explicit HeldHistory(const std::filesystem::path& database) : bytes_(database, kMemoryBytes) {}

  void add(std::string_view items) {
    bytes_.write(bytes_.size(), items);
    sizes_.push_back(items.size());
  }

  template <typename Take>
  void for_each_part(Take take) {
    std::string items;
    std::uint64_t at = 0;
    for (const std::size_t size : sizes_) {
      bytes_.read(at, size, items);
      take(items);
      at += size;
    }
  }

 private:
  static constexpr std::size_t kMemoryBytes = 8UL * 1024 * 1024;

  SpillFile bytes_;
  std::vector<std::size_t> sizes_;
};

}  // namespace quorate::pages
