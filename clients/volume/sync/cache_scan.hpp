// Computes the checksums of what an earlier process or ownership has left in the cache, and
// deletes the files that cannot be an inode's or cannot be read.
//
// Threads: one at a time.
#pragma once

#include <filesystem>
#include <optional>

#include "clients/volume/tree/cached_blocks.hpp"

namespace quorate::volume {

class CacheScan {
 public:
  explicit CacheScan(CachedBlocks& blocks) : blocks_(blocks) {}

  // Does a bounded part, and returns true at the end. Error: io_error.
  Result<bool> advance();

 private:
  void open_file(const std::filesystem::directory_entry& entry, std::error_code& error);
  void read_chunk();

  CachedBlocks& blocks_;
  std::optional<std::filesystem::directory_iterator> entries_;
  std::optional<File> file_;
  BlockPlace place_;
  std::string chunk_;
};

}  // namespace quorate::volume
