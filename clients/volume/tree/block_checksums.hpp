// The checksum of each block that is not all zeros. Holes cost neither memory nor time.
//
// Threads: one at a time.
#pragma once

#include <map>
#include <optional>
#include <unordered_map>
#include <vector>

#include "protocol/volumes/volume_rows.hpp"

namespace quorate::volume {

constexpr std::uint64_t start_of_block(std::uint32_t number) {
  return std::uint64_t{number} * kBlockBytes;
}
constexpr std::uint32_t block_of_offset(std::uint64_t offset) {
  return static_cast<std::uint32_t>(offset / kBlockBytes);
}
// Counts a partial block too.
constexpr std::uint32_t blocks_up_to(std::uint64_t end) {
  return block_of_offset(end + kBlockBytes - 1);
}

class BlockChecksums {
 public:
  // 0 stands for a block of zeros.
  std::uint64_t at(BlockPlace place) const;
  void set(BlockPlace place, std::uint64_t checksum);
  void clear(const CutRow& cut);

  // These two return the first block with a checksum at or after the place.
  std::optional<BlockPlace> next(BlockPlace from) const;
  std::optional<std::uint32_t> next_in(InodeId inode, std::uint32_t from) const;
  std::uint32_t count(InodeId inode) const;

 private:
  static constexpr std::uint32_t kGroupBlocks = 64;

  static BlockPlace group_of(BlockPlace place) {
    return {place.inode, place.number - place.number % kGroupBlocks};
  }

  // By their first place. None is empty or ends in 0.
  std::map<BlockPlace, std::vector<std::uint64_t>> groups_;
  std::unordered_map<InodeId, std::uint32_t> counts_;
};

}  // namespace quorate::volume
