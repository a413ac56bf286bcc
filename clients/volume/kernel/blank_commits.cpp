#include "clients/volume/kernel/blank_commits.hpp"

#include <algorithm>
#include <utility>

namespace quorate::volume {
namespace {

// Whether the write changes this part of the file, which has `present` in it.
bool changes_wal_part(const format::WalWrite& write, ByteRange part, std::string_view present) {
  const ByteRange both = write.range().within(part);
  return !both.empty() && write.into(part) != present.substr(both.begin - part.begin, both.size());
}

// Whether it does more to the frame than to rewrite its salts and checksum.
bool replaces_frame(const format::WalFile& wal, const format::WalWrite& write,
                    std::uint64_t frame) {
  return !write.into(wal.layout().page_of(frame)).empty() ||
         changes_wal_part(write, wal.layout().part_of(frame, 0, format::kFrameMeaningBytes),
                          wal.frame_header(frame));
}

}  // namespace

std::uint64_t BlankCommits::before_write(const format::WalFile& wal, const format::WalWrite& write,
                                         std::uint64_t end) {
  const format::WalLayout& layout = wal.layout();
  if (changes_wal_part(write, {.begin = 0, .end = format::kWalHeaderBytes}, wal.header())) {
    *this = {};
    return 0;
  }
  if (end >= format::kWalHeaderBytes) checked_ = layout.frame_at(end);
  for (const std::uint64_t frame : layout.frames_in(write.range())) {
    const bool precedes_candidate = frame < candidate_.value_or(0) &&
                                    written_.has_any(write.range().within(layout.all_of(frame)));
    if ((frame >= checked_ && !precedes_candidate) || !replaces_frame(wal, write, frame)) continue;
    // Its transaction was never published, or a recovery has dropped it.
    candidate_.reset();
    checked_ = std::min(checked_, frame);
    while (checked_ > 0 && !format::has_commit_mark(wal.frame_header(checked_ - 1))) --checked_;
    return checked_ == 0 ? 0 : std::min(end, layout.offset_of(checked_));
  }
  return end;
}

std::uint64_t BlankCommits::after_write(const format::WalFile& wal, const format::WalWrite& write,
                                        std::uint64_t writer, std::uint64_t end) {
  const format::WalLayout& layout = wal.layout();
  if (std::exchange(writer_, writer) != writer) fresh_ = {};
  const bool is_rewrite = written_.has_all(write.range());
  note(layout, write);
  if ((end == 0 && !may_have_blanks_) || !candidate_ ||
      !fresh_.has_all(layout.header_of(*candidate_)))
    return end;
  const ByteRange last = layout.all_of(*candidate_);
  // Passing over rewrites keeps the work linear while SQLite renews all checksums.
  if (write.at >= last.end || (is_rewrite && write.into(last).empty()) || !written_.has_all(last))
    return end;
  return check_frames(wal, end);
}

void BlankCommits::note(const format::WalLayout& layout, const format::WalWrite& write) {
  const ByteRange range = write.range();
  for (const std::uint64_t frame : layout.frames_in(range)) {
    if (written_.has_any(range.within(layout.part_of(frame, 0, 1))) ||
        fresh_.has_any(range.within(layout.page_of(frame))))
      fresh_.remove(layout.all_of(frame));
    const std::string_view seal =
        write.into(layout.part_of(frame, format::kFrameMeaningBytes, format::kFrameHeaderBytes));
    if (!seal.empty() && seal.find_first_not_of('\0') == std::string_view::npos)
      may_have_blanks_ = true;
  }
  written_.add(range);
  fresh_.add(range);
  if (const std::optional<std::uint64_t> marked = layout.commit_frame_in(write))
    candidate_ = marked;
}

std::uint64_t BlankCommits::check_frames(const format::WalFile& wal, std::uint64_t end) {
  bool needs_mending = end != 0;
  std::string before = wal.header_before(checked_);
  for (std::uint64_t frame = checked_; frame <= *candidate_; ++frame) {
    std::string bytes = wal.frame(frame);
    if (format::field_at(bytes, 0) == 0) break;
    const ByteRange range = wal.layout().all_of(frame);
    const bool is_commit = format::has_commit_mark(bytes);
    if (!wal.is_valid(before, bytes)) {
      const bool follows_blank_commit =
          frame == checked_ && format::has_blank_checksum(before) && wal.has_salts(bytes);
      if (!follows_blank_commit && !format::has_blank_checksum(bytes)) break;
      if (!(is_commit ? fresh_ : written_).has_all(range)) break;
      needs_mending = true;
    }
    if (is_commit) checked_ = frame + 1;
    if (is_commit && needs_mending) end = range.end;
    before = std::move(bytes);
  }
  return end;
}

}  // namespace quorate::volume
