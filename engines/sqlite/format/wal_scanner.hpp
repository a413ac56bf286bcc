// Reads the frames of a WAL that a recovery would accept, once blank checksums have been mended.
//
// After a large ROLLBACK TO, older versions of SQLite publish commits whose salts and checksums are
// all zero, and later checksums continue from unknown ones. Only the writer's side can know that
// such frames are complete, so the caller says up to where they are.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "engines/sqlite/format/wal_file.hpp"

namespace quorate::format {

class WalScanner {
 public:
  // Stands before the first frame. A copy can continue in a later state of the same WAL.
  explicit WalScanner(const WalFile& wal) : stored_(wal.header_before(0)), valid_(stored_) {}

  // Moves to the next frame. Returns false, and stays, if a recovery would end there. Frames that
  // begin before `complete_end` are known to be complete.
  bool next(const WalFile& wal, std::uint64_t complete_end) {
    const std::string frame = wal.frame(frames_);
    // An invalid checksum that follows no blank one may be right for a page that is encrypted.
    const bool is_mended = wal.layout().offset_of(frames_) < complete_end &&
                           (has_blank_checksum(frame) || (follows_blank_ && wal.has_salts(frame)));
    std::string valid = valid_frame_header(wal.header(), valid_, frame);
    if (field_at(frame, 0) == 0 || (!is_mended && !frame.starts_with(valid))) return false;
    stored_ = frame.substr(0, kFrameHeaderBytes);
    valid_ = std::move(valid);
    follows_blank_ = is_mended;
    ++frames_;
    return true;
  }

  // How many have been accepted. The members below describe the last of them.
  std::uint64_t frames() const { return frames_; }
  PageNumber page() const { return field_at(stored_, 0); }
  // The pages of the database after this commit, or 0 if it is none.
  PageNumber commit_pages() const { return frames_ == 0 ? 0 : field_at(stored_, kCommitMarkField); }
  const std::string& stored_header() const { return stored_; }
  const std::string& valid_header() const { return valid_; }
  bool needs_mending() const { return stored_ != valid_; }

 private:
  std::uint64_t frames_ = 0;
  std::string stored_;
  std::string valid_;
  // A blank frame has come, and the complete ones have not ended.
  bool follows_blank_ = false;
};

}  // namespace quorate::format
