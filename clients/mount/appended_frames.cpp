#include "clients/mount/appended_frames.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "protocol/pages/mount_rules.hpp"

namespace quorate::mount {

void AppendedFrames::note(const format::WalWrite& write) {
  for (const std::uint64_t frame : layout_.frames_in(write.range())) {
    if (current_.has_any(write.range().within(layout_.header_of(frame))))
      current_.remove(layout_.all_of(frame));
    while (!complete_.empty() && complete_.back().frame >= frame) complete_.pop_back();
  }
  written_.add(write.range());
  current_.add(write.range());
  marked_ = std::max(marked_, layout_.commit_frame_in(write));
}

bool AppendedFrames::is_within_wal_header() const {
  const ByteRange header{.begin = 0, .end = format::kWalHeaderBytes};
  return written_.has_any(header) && !written_.has_all(header);
}

Result<std::vector<WalPage>> AppendedFrames::take_commit(const CacheFile& wal,
                                                         std::uint64_t first) {
  if (!marked_ || *marked_ < first || is_within_wal_header() ||
      !written_.has_all({.begin = layout_.offset_of(first), .end = layout_.all_of(*marked_).end}))
    return {};
  std::string header;
  if (auto read = wal.read(0, format::kWalHeaderBytes, header); !read) return fail(read);
  if (!format::is_wal_header(header, layout_))
    return wal_is_lost("its header has an unknown format");
  // Looking at the last frame first keeps the work linear while SQLite rewrites all checksums.
  const auto last = read_frame(wal, header, *marked_, *marked_ == first);
  if (!last) return fail(last);
  if (!*last) return {};
  for (std::uint64_t frame = first + complete_.size(); frame < *marked_; ++frame) {
    const auto next = read_frame(wal, header, frame, frame == first);
    if (!next) return fail(next);
    if (!*next) return {};
    complete_.push_back(**next);
  }
  complete_.push_back(**last);
  return std::exchange(complete_, {});
}

Result<std::optional<WalPage>> AppendedFrames::read_frame(const CacheFile& wal,
                                                          std::string_view wal_header,
                                                          std::uint64_t frame,
                                                          bool is_first) const {
  if (!current_.has_all(layout_.header_of(frame))) return std::nullopt;
  std::string bytes;
  if (auto read = wal.read(layout_.offset_of(frame), layout_.frame_bytes(), bytes); !read)
    return fail(read);
  // The WAL's header ends with salts and a checksum too.
  const std::uint64_t before_at = frame == 0 ? format::kWalHeaderBytes - format::kFrameHeaderBytes
                                             : layout_.offset_of(frame - 1);
  std::string before;
  if (auto read = wal.read(before_at, format::kFrameHeaderBytes, before); !read) return fail(read);
  if (bytes.size() != layout_.frame_bytes() || format::field_at(bytes, 0) == 0)
    return wal_is_lost("it lacks a frame of the transaction");
  const bool is_last = frame == marked_;
  if (is_last && format::field_at(bytes, format::kCommitMarkField) == 0) return std::nullopt;
  const bool is_unchecked =
      format::has_blank_checksum(bytes) || (is_first && format::has_blank_checksum(before));
  const bool is_certain = is_unchecked && (!is_last || current_.has_all(layout_.all_of(frame)));
  if (!is_certain && !format::continues_checksum(wal_header, before, bytes) &&
      obeys(MountRule::check_frames))
    return std::nullopt;
  const PageNumber page = format::field_at(bytes, 0);
  return WalPage{
      .page = page,
      .frame = static_cast<std::uint32_t>(frame),
      .checksum = common_checksum(page, std::string_view(bytes).substr(format::kFrameHeaderBytes))};
}

}  // namespace quorate::mount
