#include "clients/volume/kernel/commit_frames.hpp"

#include <algorithm>

namespace quorate::volume {

bool CommitFrames::may_commit(const format::WalFile& wal, ByteRange write) {
  const format::WalLayout& layout = wal.layout();
  const bool rewrites_frame_header =
      write.begin >= format::kWalHeaderBytes && written_.has_all(write) &&
      write.end <= layout.header_of(layout.frame_at(write.begin)).end;
  const bool is_rewrite = recent_.has_any(write);
  add(write);
  if (write.begin < format::kWalHeaderBytes) {
    if (!last_commit_ || !wal.has_salts(wal.frame_header(*last_commit_))) {
      written_ = recent_;
      last_commit_.reset();
    }
    write.end = recent_end_;
  }
  if (find_commit_frames(wal, write, is_rewrite)) return true;
  if (!last_commit_ || write.begin >= layout.offset_of(*last_commit_)) return false;
  // A large transaction rewrites thousands of checksums. While its commit frame is blank, they
  // decide nothing: that frame is either rewritten too, or mended together with them.
  return !rewrites_frame_header || !format::has_blank_checksum(wal.frame_header(*last_commit_));
}

void CommitFrames::add(ByteRange write) {
  written_.add(write);
  recent_.add(write);
  recent_end_ = std::max(recent_end_, write.end);
}

bool CommitFrames::find_commit_frames(const format::WalFile& wal, ByteRange range,
                                      bool is_rewrite) {
  bool has_found = false;
  for (const std::uint64_t frame : wal.layout().frames_in(range)) {
    const ByteRange whole = wal.layout().all_of(frame);
    if (!written_.has_all(whole)) continue;
    const std::string header = wal.frame_header(frame);
    if (!format::has_commit_mark(header)) continue;
    has_found = true;
    const bool is_blank = format::has_blank_checksum(header);
    if (!is_blank && !wal.has_salts(header)) continue;
    last_commit_ = std::max(last_commit_.value_or(0), frame);
    // After a rewrite, the salts may be those of a frame that was rolled back.
    if (recent_.has_all(whole) && (is_blank || !is_rewrite)) {
      recent_ = {};
      recent_end_ = 0;
    }
  }
  return has_found;
}

}  // namespace quorate::volume
