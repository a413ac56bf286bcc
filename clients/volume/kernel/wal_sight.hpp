// Finds how far the commits of a WAL reach, while SQLite may be writing to it.
//
// The WAL index says how many frames are published. Those never change until the WAL restarts.
// Checksums play no part: they may be blank, or be those of pages that were encrypted afterwards.
#pragma once

#include <cstdint>
#include <string>

#include "clients/volume/tree/tree_calls.hpp"
#include "engines/sqlite/format/wal_file.hpp"

namespace quorate::volume {

struct WalSight {
  // These two are of one instant. Either may be incomplete.
  std::string header;
  std::string index_header;
  // False for an index that is missing, being rebuilt, or left from an earlier WAL.
  bool index_counts = false;
  std::uint64_t published = 0;
  // The **tail** lies between `published` and this. A recovery may accept its commits, and
  // otherwise the next writer overwrites them.
  std::uint64_t recoverable = 0;

  bool operator==(const WalSight&) const = default;
};

// Returns an empty string if `index` is null.
std::string read_index_header(const format::WalReader& index);

// Looks for a tail only if it is wanted, or if the index does not count.
OrErrno<WalSight> look_at_wal(const format::WalReader& wal, const format::WalReader& index,
                              bool wants_tail);

}  // namespace quorate::volume
