// Finds the end up to which a WAL may be mended (wal_mending.hpp). Unlike a wait, that must never
// be in doubt: all frames before it belong to transactions that were written completely.
//
// A frame counts if its checksum is valid. A blank one counts if it was written since the WAL's
// restart, and so does the one after a blank commit, whose checksum continues from an unknown one.
// If such a frame is a commit, its page must also be as new as its header.
//
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <optional>

#include "engines/sqlite/format/wal_file.hpp"

namespace quorate::volume {

class BlankCommits {
 public:
  // Both get the end that is recorded, and return the one to record, which is 0 while the WAL needs
  // no mending. The first only lowers it, and the second only raises it.
  std::uint64_t before_write(const format::WalFile& wal, const format::WalWrite& write,
                             std::uint64_t end);
  // `writer` tells one connection from another.
  std::uint64_t after_write(const format::WalFile& wal, const format::WalWrite& write,
                            std::uint64_t writer, std::uint64_t end);

 private:
  void note(const format::WalLayout& layout, const format::WalWrite& write);
  std::uint64_t check_frames(const format::WalFile& wal, std::uint64_t end);

  // Since the WAL has restarted.
  ByteRanges written_;
  // What `writer_` has written, without the older bytes of each frame that it has begun again.
  ByteRanges fresh_;
  std::uint64_t writer_ = 0;
  // Until then, no frame is read.
  bool may_have_blanks_ = false;
  // So many frames belong to complete transactions.
  std::uint64_t checked_ = 0;
  // The commit frame that is being written, unless a frame before it was replaced since.
  std::optional<std::uint64_t> candidate_;
};

}  // namespace quorate::volume
