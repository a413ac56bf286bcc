// Compares the cache's checksums with the cluster's, drops the blocks that the cluster lacks, and
// asks for those that differ. Each response is of another instant, so the cache is exact only after
// the changes since the comparison's start are applied too.
//
// Threads: one at a time.
#pragma once

#include <deque>
#include <optional>

#include "clients/volume/tree/cached_blocks.hpp"
#include "protocol/volumes/volume_query.hpp"

namespace quorate::volume {

class CacheComparison {
 public:
  explicit CacheComparison(CachedBlocks& blocks) : blocks_(blocks) {}

  bool is_done() const { return !next_ && differing_.empty(); }
  VolumeQuery next_query() const;
  // The caller stores the response's blocks. Errors: disk_full, io_error.
  Result<void> accept(const VolumeReply& reply);
  // The blocks that the cache had with other bytes.
  std::uint64_t mismatches() const { return mismatches_; }

 private:
  // Drops the blocks from `next_` on. nullopt stands for the end of the cache.
  Result<void> drop_up_to(std::optional<BlockPlace> end);

  CachedBlocks& blocks_;
  std::optional<BlockPlace> next_ = BlockPlace{};
  // Of one response.
  std::deque<BlockPlace> differing_;
  std::uint64_t mismatches_ = 0;
};

}  // namespace quorate::volume
