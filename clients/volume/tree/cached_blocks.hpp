// The bytes of all files. Each read is verified against the checksums in memory. Files have no
// size here: zeros follow their last byte. Offsets are at most kMaxFileBytes.
//
// Threads: one at a time. Obstacles: damage, cache_fault, and refusals with ENOSPC or EFBIG.
#pragma once

#include <string>
#include <string_view>

#include "clients/volume/tree/block_checksums.hpp"
#include "clients/volume/tree/cache_files.hpp"
#include "clients/volume/tree/obstacle.hpp"
#include "clients/volume/tree/recent_blocks.hpp"

namespace quorate::volume {

class CachedBlocks {
 public:
  explicit CachedBlocks(VolumeCache cache) : files_(std::move(cache)) {}

  const BlockChecksums& checksums() const { return checksums_; }
  const std::filesystem::path& directory() const { return files_.directory(); }

  OrObstacle<std::string> read(InodeId inode, std::uint64_t offset, std::size_t size);
  // Requires at most kMaxWriteBytes. Writes at least one byte, and fewer than all only if the disk
  // fills.
  OrObstacle<std::size_t> write(InodeId inode, std::uint64_t offset, std::string_view bytes);
  OrObstacle<void> zero(InodeId inode, std::uint64_t offset, std::uint64_t end);
  void remove(InodeId inode);
  // Has the next read verify the block's file, although a copy may be in memory.
  void forget_copy(BlockPlace place) { recent_.slot_of(place).checksum = 0; }

  // These two do not depend on what the cache has. Errors: disk_full, io_error.
  Result<void> replace(const BlockRow& block);
  Result<void> cut(const CutRow& row);

  // Accepts bytes that were found in the cache.
  void adopt(BlockPlace place, std::string_view bytes) {
    checksums_.set(place, block_checksum(bytes));
  }

  // Describes an obstacle that cannot be removed.
  Error error_of(const Obstacle& obstacle) const;

 private:
  OrObstacle<std::string> read_blocks(InodeId inode, std::uint32_t first, std::uint32_t end);
  OrObstacle<void> zero_in_file(InodeId inode, std::uint64_t offset, std::uint64_t end);

  CacheFiles files_;
  BlockChecksums checksums_;
  RecentBlocks recent_;
};

}  // namespace quorate::volume
