// Keeps SQLite's files in the system's cache, as far as the limit on locked memory allows. Virtual
// machines may drop them while their target waits for its turn, but not PostgreSQL's own buffers.
#pragma once

#include <fcntl.h>
#include <sys/mman.h>

#include <cstddef>
#include <filesystem>
#include <span>
#include <string>
#include <vector>

#include "base/files/file.hpp"

namespace quorate::bench {

class CachedFiles {
 public:
  explicit CachedFiles(const std::filesystem::path& directory) {
    // A running server may remove a directory meanwhile.
    std::error_code gone;
    for (std::filesystem::recursive_directory_iterator next(directory), end; !gone && next != end;
         next.increment(gone)) {
      const std::filesystem::directory_entry& entry = *next;
      const std::string name = entry.path().filename();
      if (!name.starts_with("data.db") && !name.starts_with("db.sqlite")) continue;
      std::error_code not_a_file;
      const std::size_t bytes = entry.file_size(not_a_file);
      const quorate::File file(entry.path(), O_RDONLY);
      if (not_a_file || !file.is_open()) continue;
      void* const start =
          ::mmap(nullptr, bytes, PROT_READ, MAP_SHARED | MAP_LOCKED, file.descriptor(), 0);
      if (start != MAP_FAILED) mappings_.emplace_back(static_cast<char*>(start), bytes);
    }
  }
  ~CachedFiles() {
    for (const std::span<char> mapping : mappings_) ::munmap(mapping.data(), mapping.size());
  }
  CachedFiles(const CachedFiles&) = delete;
  CachedFiles& operator=(const CachedFiles&) = delete;

 private:
  std::vector<std::span<char>> mappings_;
};

}  // namespace quorate::bench
