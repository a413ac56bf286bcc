#include "engines/sqlite/diff/files/wal_scan.hpp"

#include <algorithm>
#include <utility>

namespace quorate::diff {
namespace {

std::optional<format::WalFile> wal_in(VolumeImage& image, const InodeRow& wal,
                                      std::string_view header) {
  return format::WalFile::parse(
      header, [&](std::uint64_t at, std::size_t size) { return image.read(wal, at, size); });
}

}  // namespace

std::optional<WalScan> WalScan::begin(VolumeImage& image, const InodeRow& wal) {
  const std::optional<format::WalFile> file =
      wal_in(image, wal, image.read(wal, 0, format::kWalHeaderBytes));
  return file ? std::optional(WalScan(*file)) : std::nullopt;
}

PageOffsets WalScan::advance(VolumeImage& image, const InodeRow& wal) {
  PageOffsets committed;
  PageOffsets pending;
  const std::optional<format::WalFile> file = wal_in(image, wal, header_);
  for (format::WalScanner frame = last_commit_; file && frame.next(*file, wal.wal_commit_end);) {
    pending[frame.page()] = layout_.page_of(frame.frames() - 1).begin;
    if (frame.commit_pages() == 0) continue;
    for (const auto& [page, offset] : std::exchange(pending, {})) committed[page] = offset;
    last_commit_ = frame;
    ++commits_;
  }
  return committed;
}

std::uint64_t WalScan::commits_since(const std::optional<WalScan>& earlier) const {
  const bool is_continued = earlier && earlier->header_ == header_;
  return commits_ - (is_continued ? std::min(commits_, earlier->commits_) : 0);
}

bool WalScan::is_continued_by(VolumeImage& image, const InodeRow& wal, ByteRange written) const {
  const std::uint64_t frames = last_commit_.frames();
  return wal.size >= end() && (written.empty() || written.begin + volume::kBlockBytes > end()) &&
         image.read(wal, 0, format::kWalHeaderBytes) == header_ &&
         (frames == 0 || image.read(wal, layout_.offset_of(frames - 1),
                                    format::kFrameHeaderBytes) == last_commit_.stored_header());
}

bool WalScan::may_have_new_commit(VolumeImage& image, const InodeRow& wal,
                                  ByteRange written) const {
  // A frame may end with zeros that no block has.
  if (written.empty() || wal.wal_commit_end > end()) return true;
  const ByteRange rest{.begin = end(), .end = wal.size};
  return std::ranges::any_of(layout_.frames_in(written.within(rest)), [&](std::uint64_t number) {
    const std::string mark =
        image.read(wal, layout_.offset_of(number) + format::kCommitMarkField, 4);
    return mark.find_first_not_of('\0') != std::string::npos;
  });
}

}  // namespace quorate::diff
