#include "clients/volume/kernel/wal_mirror.hpp"

#include <fcntl.h>

#include <algorithm>
#include <cerrno>

#include "protocol/volumes/volume_rules.hpp"

namespace quorate::volume {
namespace {

// With the frame before them, they are less than kMaxWriteBytes.
constexpr std::size_t kMirroredBytesAtOnce = 512UL * 1024;

}  // namespace

OrErrno<bool> WalMirror::look() {
  // The header cannot change while the index has frames.
  if (seen_.published > 0 && !wants_tail_ && read_index_header(read_index_) == seen_.index_header)
    return false;
  OrErrno<WalSight> sight = look_at_wal(read_wal_, read_index_, wants_tail_);
  if (!sight) return std::unexpected(sight.error());
  const bool has_changed = *sight != seen_;
  has_news_ |= has_changed || wants_tail_ || (!sight->index_counts && !sight->header.empty());
  seen_ = std::move(*sight);
  return has_changed;
}

OrErrno<std::optional<SmallWrite>> WalMirror::copy(bool withholds) {
  has_news_ = wants_tail_ = false;
  withholds_ = withholds;
  const std::optional<format::WalLayout> layout = format::layout_of_wal(seen_.header);
  OrErrno<void> copied = layout ? copy_published(*layout) : copy_unknown_format();
  if (copied && layout) copied = copy_tail(*layout);
  if (!copied) return std::unexpected(copied.error());
  return std::exchange(completion_, {});
}

// A new header counts even without frames. The former ones are harmless only as a whole, and
// journal_size_limit cuts them before the first commit is published.
OrErrno<void> WalMirror::copy_published(const format::WalLayout& layout) {
  if (seen_.recoverable == 0 && !obeys(VolumeRule::mirror_wal_header)) return {};
  if (seen_.header != header_ || seen_.published < frames_) header_.clear();
  for (bool has_more = true; has_more;) {
    if (header_.empty()) {
      if (auto begun = begin_generation(); !begun) return begun;
    }
    const OrErrno<bool> copied = copy_some_frames(layout);
    if (!copied) return std::unexpected(copied.error());
    has_more = *copied;
  }
  if (has_blanks_ && frames_ == seen_.published && obeys(VolumeRule::mend_passed_wal)) {
    if (!completion_) completion_ = {.inode = inode_};
    completion_->wal_commit_end = layout.offset_of(frames_);
  }
  return {};
}

OrErrno<void> WalMirror::copy_tail(const format::WalLayout& layout) {
  const std::uint64_t at_once = kMirroredBytesAtOnce / layout.frame_bytes();
  for (std::uint64_t frame = seen_.published; frame < seen_.recoverable; frame += at_once) {
    const std::uint64_t count = std::min(seen_.recoverable - frame, at_once);
    const auto bytes = read_frames(layout.offset_of(frame), count * layout.frame_bytes());
    if (!bytes) return std::unexpected(bytes.error());
    if (!*bytes) break;
    compares_ = true;
    if (auto stored = store_frames(layout, layout.offset_of(frame), **bytes); !stored)
      return stored;
    compares_ = true;
  }
  return {};
}

OrErrno<void> WalMirror::begin_generation() {
  header_ = seen_.header;
  frames_ = 0;
  last_frame_.clear();
  has_blanks_ = false;
  const OrErrno<std::string> present = tree_.read(inode_, 0, format::kWalHeaderBytes);
  if (!present) return std::unexpected(present.error());
  compares_ = *present == header_;
  if (compares_) return {};
  if (auto stored = store(0, header_); !stored) return stored;
  // The nodes then never store the old frames as blocks.
  return tree_.allocate(inode_, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, kBlockBytes,
                        kMaxFileBytes);
}

// Returns whether there are more.
OrErrno<bool> WalMirror::copy_some_frames(const format::WalLayout& layout) {
  const std::uint64_t count =
      std::min(seen_.published - frames_, kMirroredBytesAtOnce / layout.frame_bytes());
  const std::size_t size = last_frame_.size() + count * layout.frame_bytes();
  const auto read = read_frames(layout.offset_of(frames_) - last_frame_.size(), size);
  if (!read) return std::unexpected(read.error());
  if (!*read) return false;
  std::string_view bytes = **read;
  // A recovery has dropped commits with blank checksums, and others have taken their place.
  if (!bytes.starts_with(last_frame_)) {
    header_.clear();
    return true;
  }
  last_frame_ =
      bytes.substr(bytes.size() - std::min<std::size_t>(bytes.size(), layout.frame_bytes()));
  bytes.remove_prefix(bytes.size() - count * layout.frame_bytes());
  // One write for each transaction, since a page can only be an edit of an earlier write.
  for (std::size_t end = 0; !bytes.empty();) {
    const std::string_view frame = bytes.substr(end, layout.frame_bytes());
    has_blanks_ |= format::has_blank_checksum(frame);
    end += frame.size();
    ++frames_;
    if (end < bytes.size() && !format::has_commit_mark(frame)) continue;
    if (auto stored = store_frames(layout, layout.offset_of(frames_) - end, bytes.substr(0, end));
        !stored)
      return std::unexpected(stored.error());
    bytes.remove_prefix(std::exchange(end, 0));
  }
  return frames_ < seen_.published;
}

OrErrno<std::optional<std::string>> WalMirror::read_frames(std::uint64_t at,
                                                           std::size_t size) const {
  OrErrno<std::string> bytes = read_wal_(at, size);
  if (!bytes) return std::unexpected(bytes.error());
  const OrErrno<std::string> header = read_wal_(0, format::kWalHeaderBytes);
  if (!header) return std::unexpected(header.error());
  // A checkpoint came first, so the tree has all commits of the former frames.
  if (*header != seen_.header) return std::nullopt;
  if (bytes->size() != size) return std::unexpected(EIO);
  return std::move(*bytes);
}

OrErrno<void> WalMirror::store_frames(const format::WalLayout& layout, std::uint64_t at,
                                      std::string_view bytes) {
  if (compares_ && tree_.read(inode_, at, bytes.size()) == bytes) return {};
  compares_ = false;
  const WriteHints hints = sqlite_.hints_for_frames(inode_, layout, {.at = at, .bytes = bytes});
  if (!std::exchange(withholds_, false)) return store(at, bytes, hints);
  // A recovery ends at a frame for the page 0.
  completion_ = {
      .inode = inode_, .offset = at, .bytes = std::string(bytes.substr(0, sizeof(PageNumber)))};
  return store(at, std::string(sizeof(PageNumber), '\0').append(bytes.substr(sizeof(PageNumber))),
               hints);
}

OrErrno<void> WalMirror::store(std::uint64_t at, std::string_view bytes, const WriteHints& hints) {
  std::optional<std::uint64_t> commit_end;
  if (at < tree_.wal_commit_end(inode_)) commit_end = at <= format::kWalHeaderBytes ? 0 : at;
  const OrErrno<std::size_t> written = tree_.write(inode_, at, bytes, commit_end, hints);
  if (at == 0) sqlite_.note_new_header(inode_);
  if (written == bytes.size()) return {};
  return std::unexpected(written ? ENOSPC : written.error());
}

// Makes the tree's file equal to the WAL. It stops at another header: the first of the former
// frames alone would be a past state, and the new ones are later than the last look.
OrErrno<void> WalMirror::copy_unknown_format() {
  header_.clear();
  for (std::uint64_t at = 0;; at += kMirroredBytesAtOnce) {
    const OrErrno<std::string> bytes = read_wal_(at, kMirroredBytesAtOnce);
    const OrErrno<std::string> present = tree_.read(inode_, at, kMirroredBytesAtOnce);
    if (!bytes || !present) return std::unexpected(bytes ? present.error() : bytes.error());
    if (read_wal_(0, format::kWalHeaderBytes) != seen_.header) return {};
    const auto same =
        static_cast<std::size_t>(std::ranges::mismatch(*bytes, *present).in1 - bytes->begin());
    if (same < bytes->size()) {
      const std::size_t from = at + same < format::kWalHeaderBytes ? 0 : same;
      if (auto stored = store(at + from, std::string_view(*bytes).substr(from)); !stored)
        return stored;
    }
    if (bytes->size() < kMirroredBytesAtOnce) return {};
  }
}

}  // namespace quorate::volume
