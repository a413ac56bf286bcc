// Tells which writes to a WAL may complete a commit, whatever their order and sizes.
//
// A transaction writes all bytes of its commit frame. So its last write either goes to a frame with
// a commit mark whose bytes have all been written, or before such a frame. Checksums play no part:
// they may be blank, or be those of pages that were encrypted afterwards. Frames that were rolled
// back count as written, which only causes needless waits.
//
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <optional>

#include "engines/sqlite/format/wal_file.hpp"

namespace quorate::volume {

class CommitFrames {
 public:
  // One of these must be called for each write, once the file has it.
  bool may_commit(const format::WalFile& wal, ByteRange write);
  void note_without_header(ByteRange write) { add({.begin = 0, .end = write.end}); }
  // Whether nothing was written since the last commit.
  bool is_at_rest() const { return recent_end_ == 0; }

 private:
  void add(ByteRange write);
  // Returns whether any of these bytes belong to a complete commit frame.
  bool find_commit_frames(const format::WalFile& wal, ByteRange range, bool is_rewrite);

  // Since the WAL has restarted.
  ByteRanges written_;
  // Since the last commit under this header. They may belong to a restart that is still to come.
  ByteRanges recent_;
  std::uint64_t recent_end_ = 0;
  std::optional<std::uint64_t> last_commit_;
};

}  // namespace quorate::volume
