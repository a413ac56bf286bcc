// Keeps what a connection has replayed of a volume's log of edits, between its transactions. All
// connections of the process share one limit, beyond which the least recently used replay again.
//
// Threads: one at a time for each object.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "protocol/volumes/volume_rows.hpp"

namespace quorate::volume {

struct EditedBlock {
  std::uint64_t version = 0;
  std::uint64_t checksum = 0;
  std::string bytes = {};
};

using EditedBlocks = std::map<BlockPlace, EditedBlock>;

struct ReplayedEdits {
  EditedBlocks blocks;
  // The stored blocks that a replay reads, which include those of `blocks`.
  std::set<BlockPlace> inputs;
  std::size_t log_bytes = 0;
  // Of the log's last row; 0 without one. The chain is a hash of all rows up to it.
  std::uint64_t version = 0;
  std::uint64_t chain = 0;
};

class ReplayCache {
 public:
  ReplayCache() = default;
  ~ReplayCache() { take(); }
  ReplayCache(const ReplayCache&) = delete;
  ReplayCache& operator=(const ReplayCache&) = delete;

  // Returns an empty replay if none is kept.
  ReplayedEdits take();
  // Requires a take() since the last call.
  void keep(ReplayedEdits replay);
};

}  // namespace quorate::volume
