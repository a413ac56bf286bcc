#include "clients/volume/kernel/wal_mirror.hpp"

#include <fcntl.h>

#include <algorithm>
#include <cerrno>

#include "core/volumes/volume_rules.hpp"

namespace quorate::volume {
namespace {

// With the frame before them, they are less than kMaxWriteBytes.
constexpr std::size_t kMirroredBytesAtOnce = 512UL * 1024;

}  // namespace

void WalMirror::set_index(format::WalReader index) {
  read_index_ = std::move(index);
  index_header_.clear();
}

bool WalMirror::look() {
  const auto read_index = [this] {
    return read_index_ ? read_index_(0, format::kWalIndexHeaderBytes / 2).value_or("") : "";
  };
  if (published_ && read_index() == index_header_ && !index_header_.empty()) return false;
  has_news_ = true;
  // A restart resets the index before it changes the header, so an unchanged header fits it.
  for (bool fits = false; !fits;) {
    published_header_ = read_wal_(0, format::kWalHeaderBytes).value_or("");
    index_header_ = read_index();
    fits = read_wal_(0, format::kWalHeaderBytes).value_or("") == published_header_;
  }
  published_ = format::frames_in_first_copy(index_header_);
  if (published_ > 0 && !format::layout_of_wal(published_header_)) published_.reset();
  return published_.has_value();
}

OrErrno<std::optional<SmallWrite>> WalMirror::copy(bool withholds) {
  has_news_ = false;
  withholds_ = withholds;
  if (!published_) {
    if (auto copied = copy_whole(); !copied) return std::unexpected(copied.error());
    return std::nullopt;
  }
  // The database has all of the former frames, so they do no harm.
  if (published_ == 0) return std::nullopt;
  const format::WalLayout layout = *format::layout_of_wal(published_header_);
  if (published_header_ != header_ || *published_ < frames_) header_.clear();
  for (bool has_more = true; has_more;) {
    if (header_.empty()) {
      if (auto begun = begin_generation(); !begun) return std::unexpected(begun.error());
    }
    const OrErrno<bool> copied = copy_some_frames(layout);
    if (!copied) return std::unexpected(copied.error());
    has_more = *copied;
  }
  compares_ = false;
  if (has_blanks_ && frames_ == published_ && obeys(VolumeRule::mend_passed_wal)) {
    if (!completion_) completion_ = {.inode = inode_};
    completion_->wal_commit_end = layout.offset_of(frames_);
  }
  return std::exchange(completion_, {});
}

OrErrno<void> WalMirror::begin_generation() {
  header_ = published_header_;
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
      std::min(*published_ - frames_, kMirroredBytesAtOnce / layout.frame_bytes());
  const std::size_t size = last_frame_.size() + count * layout.frame_bytes();
  const OrErrno<std::string> read = read_wal_(layout.offset_of(frames_) - last_frame_.size(), size);
  if (!read) return std::unexpected(read.error());
  // Only frames that the tree has can be gone: by a restart, or a truncation after a checkpoint.
  if ((compares_ || count == 0) && read_wal_(0, format::kWalHeaderBytes) != header_) return false;
  if (read->size() != size) return std::unexpected(EIO);
  std::string_view bytes = *read;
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
  return frames_ < *published_;
}

OrErrno<void> WalMirror::store_frames(const format::WalLayout& layout, std::uint64_t at,
                                      std::string_view bytes) {
  if (compares_ && tree_.read(inode_, at, bytes.size()) == bytes) return {};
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

OrErrno<void> WalMirror::copy_whole() {
  header_.clear();
  while (true) {
    const OrErrno<std::string> header = read_wal_(0, format::kWalHeaderBytes);
    if (!header) return std::unexpected(header.error());
    const OrErrno<bool> is_done = copy_differences(*header);
    if (!is_done) return std::unexpected(is_done.error());
    if (*is_done) return {};
  }
}

// Returns false if the WAL has restarted: the first of its former frames alone would be a past
// state.
OrErrno<bool> WalMirror::copy_differences(const std::string& header) {
  for (std::uint64_t at = 0;; at += kMirroredBytesAtOnce) {
    const OrErrno<std::string> bytes = read_wal_(at, kMirroredBytesAtOnce);
    const OrErrno<std::string> present = tree_.read(inode_, at, kMirroredBytesAtOnce);
    if (!bytes || !present) return std::unexpected(bytes ? present.error() : bytes.error());
    if (read_wal_(0, format::kWalHeaderBytes) != header) return false;
    const auto same =
        static_cast<std::size_t>(std::ranges::mismatch(*bytes, *present).in1 - bytes->begin());
    if (same < bytes->size()) {
      const std::size_t from = at + same < format::kWalHeaderBytes ? 0 : same;
      if (auto stored = store(at + from, std::string_view(*bytes).substr(from)); !stored)
        return std::unexpected(stored.error());
    }
    if (bytes->size() < kMirroredBytesAtOnce) return true;
  }
}

}  // namespace quorate::volume
