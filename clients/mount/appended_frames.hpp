// Finds the commit among the writes of one transaction to the WAL, in any order and in any pieces.
//
// A commit is complete once the transaction has written all bytes of all frames up to one that is
// marked as a commit. After a ROLLBACK TO, it writes frames a second time, and their checksums tell
// the new bytes from the old. SQLite leaves checksums blank while it may overwrite pages, and older
// versions publish them like that. So a blank commit frame counts too, once all of its bytes are as
// new as its header.
//
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "clients/mount/cache_file.hpp"
#include "clients/mount/wal_frames.hpp"

namespace quorate::mount {

class AppendedFrames {
 public:
  explicit AppendedFrames(format::WalLayout layout) : layout_(layout) {}

  // Must be called for each write, once the file has it.
  void note(const format::WalWrite& write);
  // Whether only a part of the WAL's header has been written.
  bool is_within_wal_header() const;
  // Returns the frames of the commit that begins with frame `first`, or none unless it is complete.
  // Errors: io_error; corrupt, if the WAL has an unknown format.
  Result<std::vector<WalPage>> take_commit(const CacheFile& wal, std::uint64_t first);

 private:
  // Returns nullopt unless the frame is complete.
  Result<std::optional<WalPage>> read_frame(const CacheFile& wal, std::string_view wal_header,
                                            std::uint64_t frame, bool is_first) const;

  format::WalLayout layout_;
  ByteRanges written_;
  // Without the bytes of each frame that are older than its header's latest rewrite.
  ByteRanges current_;
  // The last frame that is marked as a commit.
  std::optional<std::uint64_t> marked_;
  // The commit's first frames, as far as they were found complete and have not changed since.
  std::vector<WalPage> complete_;
};

}  // namespace quorate::mount
