#include "engines/sqlite/diff/files/wal_scan.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "engines/sqlite/format/wal_format.hpp"

namespace quorate::diff {

std::optional<WalScan> WalScan::begin(VolumeImage& image, const InodeRow& wal) {
  WalScan scan;
  scan.header_ = image.read(wal, 0, format::kWalHeaderBytes);
  const std::optional<format::WalLayout> layout = format::layout_of_wal(scan.header_);
  if (!layout) return std::nullopt;
  scan.layout_ = *layout;
  scan.last_valid_ = scan.last_stored_ =
      scan.header_.substr(format::kWalHeaderBytes - format::kFrameHeaderBytes);
  return scan;
}

PageOffsets WalScan::advance(VolumeImage& image, const InodeRow& wal) {
  PageOffsets committed;
  std::vector<PageNumber> pending;
  std::string valid = last_valid_;
  bool is_mending = last_valid_ != last_stored_;
  for (std::uint64_t number = frames_; layout_.offset_of(number + 1) <= wal.size; ++number) {
    const std::string frame = image.read(wal, layout_.offset_of(number), layout_.frame_bytes());
    valid = format::valid_frame_header(header_, valid, frame);
    is_mending =
        layout_.offset_of(number) < wal.wal_commit_end &&
        (format::has_blank_checksum(frame) || (is_mending && format::has_salts_of(header_, frame)));
    if (format::field_at(frame, 0) == 0 || (!is_mending && !frame.starts_with(valid))) break;
    pending.push_back(format::field_at(frame, 0));
    if (format::field_at(frame, format::kCommitMarkField) == 0) continue;
    for (const PageNumber page : std::exchange(pending, {}))
      committed[page] = layout_.page_of(frames_++).begin;
    last_stored_ = frame.substr(0, format::kFrameHeaderBytes);
    last_valid_ = valid;
  }
  return committed;
}

bool WalScan::is_continued_by(VolumeImage& image, const InodeRow& wal, ByteRange written) const {
  const std::uint64_t end = layout_.offset_of(frames_);
  return wal.size >= end && (written.empty() || written.begin + volume::kBlockBytes > end) &&
         image.read(wal, 0, format::kWalHeaderBytes) == header_ &&
         (frames_ == 0 || image.read(wal, layout_.offset_of(frames_ - 1),
                                     format::kFrameHeaderBytes) == last_stored_);
}

bool WalScan::may_have_new_commit(VolumeImage& image, const InodeRow& wal,
                                  ByteRange written) const {
  // A frame may end with zeros that no block has.
  if (written.empty() || wal.wal_commit_end > layout_.offset_of(frames_)) return true;
  const ByteRange rest{.begin = layout_.offset_of(frames_), .end = wal.size};
  return std::ranges::any_of(layout_.frames_in(written.within(rest)), [&](std::uint64_t number) {
    const std::string mark =
        image.read(wal, layout_.offset_of(number) + format::kCommitMarkField, 4);
    return mark.find_first_not_of('\0') != std::string::npos;
  });
}

}  // namespace quorate::diff
