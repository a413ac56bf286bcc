// Finds the committed frames of a WAL in a volume, as the next owner would: frames with blank
// checksums count up to InodeRow::wal_commit_end.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "engines/sqlite/diff/files/hot_journal.hpp"
#include "engines/sqlite/format/wal_scanner.hpp"

namespace quorate::diff {

class WalScan {
 public:
  // Stands before the first frame. Returns nullopt unless the file has a valid header.
  static std::optional<WalScan> begin(VolumeImage& image, const InodeRow& wal);

  // Returns the pages of all further commits.
  PageOffsets advance(VolumeImage& image, const InodeRow& wal);

  // These two take a later state of the file, and the blocks that were written since.
  // Whether the commits so far are still there.
  bool is_continued_by(VolumeImage& image, const InodeRow& wal, ByteRange written) const;
  // False spares reading the frames of a long transaction again and again.
  bool may_have_new_commit(VolumeImage& image, const InodeRow& wal, ByteRange written) const;

  // Of the database after the last commit; 0 if there is none.
  PageNumber pages() const { return last_commit_.commit_pages(); }
  // How many commits it has passed beyond those of an earlier scan of the same file.
  std::uint64_t commits_since(const std::optional<WalScan>& earlier) const;
  std::uint32_t page_bytes() const { return layout_.page_bytes; }

 private:
  explicit WalScan(const format::WalFile& wal)
      : header_(wal.header()), layout_(wal.layout()), last_commit_(wal) {}
  std::uint64_t end() const { return layout_.offset_of(last_commit_.frames()); }

  std::string header_;
  format::WalLayout layout_;
  format::WalScanner last_commit_;
  std::uint64_t commits_ = 0;
};

}  // namespace quorate::diff
