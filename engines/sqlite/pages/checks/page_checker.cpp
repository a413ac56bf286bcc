#include "engines/sqlite/pages/checks/page_checker.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "engines/sqlite/pages/files/wal_index.hpp"
#include "engines/sqlite/pages/layout/header_stamp.hpp"
#include "engines/sqlite/pages/layout/page_stamp.hpp"

namespace quorate::pages {
namespace {

constexpr std::size_t kSmallestPageBytes = 512;
constexpr std::size_t kReservedBytesField = 20;
constexpr int kFirstReadLock = 3;
// The field iChange.
constexpr std::uint64_t kCommitsWord = 2;

bool is_whole_page(std::span<char> bytes) {
  return bytes.size() >= kSmallestPageBytes && std::has_single_bit(bytes.size());
}

}  // namespace

void PageChecker::note_mapping(int region, const volatile void* address) {
  if (std::cmp_greater_equal(region, regions_.size())) regions_.resize(region + 1);
  regions_[region] = static_cast<const volatile std::uint32_t*>(address);
}

// Once it has a read lock, SQLite makes sure that it sees the latest commit, or starts over.
void PageChecker::note_lock(int lock, int flags) {
  if (lock < kFirstReadLock || (flags & SQLITE_SHM_SHARED) == 0) return;
  (flags & SQLITE_SHM_LOCK) != 0 ? reader_.begin() : reader_.end();
}

void PageChecker::end_writing() {
  written_ = unstamped_ = {};
  if (!commits_before_) return;
  index_word(kCommitsWord) != *commits_before_ ? ledger_.settle() : ledger_.undo();
  commits_before_.reset();
}

std::uint32_t PageChecker::index_word(std::uint64_t position) const {
  const std::uint64_t region = position / WalIndex::kRegionWords;
  if (region >= regions_.size() || regions_[region] == nullptr) return 0;
  return regions_[region][position % WalIndex::kRegionWords];
}

PageNumber PageChecker::page_of_frame(std::uint64_t at) const {
  return index_word(WalIndex::kHeaderWords + layout_.frame_at(at));
}

bool PageChecker::is_right(PageNumber page, std::span<char> bytes) {
  if (check_ == CheckedVfs::Check::adding_stamps) return true;
  if (check_ == CheckedVfs::Check::mending_stamps) mend_flipped_bit(page, bytes);
  if (check_ != CheckedVfs::Check::ledger) {
    const std::optional<std::uint64_t> checksum = check_stamp(page, bytes);
    return checksum && reader_.accepts(page, *checksum);
  }
  if (page != 1) return reader_.accepts(page, checksum_of(page, {bytes.data(), bytes.size()}));
  first_page_.assign(bytes.data(), bytes.size());
  clear_local_fields(first_page_);
  return reader_.accepts(page, checksum_of(page, first_page_));
}

std::uint64_t PageChecker::stamped_index() const {
  return first_page_.empty() ? 0 : index_in_header(first_page_);
}

bool PageChecker::check(PageNumber page, std::span<char> bytes) {
  // From page 1, SQLite learns that there is a write-ahead log, and then reads it again.
  if (is_right(page, bytes) || (page == 1 && !reader_.has_begun())) return true;
  ledger_.note_damage();
  return false;
}

bool PageChecker::check_in_database(std::span<char> bytes, std::uint64_t at) {
  if (!is_whole_page(bytes)) return true;
  layout_.page_bytes = static_cast<std::uint32_t>(bytes.size());
  return check(static_cast<PageNumber>(at / bytes.size() + 1), bytes);
}

// Outside of a transaction, a checkpoint is copying the page. It stays as wrong as it is.
bool PageChecker::check_in_log(std::span<char> bytes, std::uint64_t at) {
  if (!is_whole_page(bytes) || !reader_.has_begun()) return true;
  layout_.page_bytes = static_cast<std::uint32_t>(bytes.size());
  const PageNumber page = page_of_frame(at);
  // Where it may not write the WAL index, SQLite keeps one of its own.
  return page == 0 || check(page, bytes);
}

bool PageChecker::stamp(std::span<char> frame) {
  const PageNumber page = format::field_at({frame.data(), frame.size()}, 0);
  const std::span<char> bytes = frame.subspan(format::kFrameHeaderBytes);
  if (page == 0 || (page == 1 && bytes[kReservedBytesField] != kStampBytes)) return false;
  if (!commits_before_) commits_before_ = index_word(kCommitsWord);
  ledger_.expect(page, stamp_page(page, bytes));
  return true;
}

// A stamp depends on the frame's header and its page, which may arrive in any order and in pieces.
// The frame's own checksum holds without the stamp, so a crash must never find a whole frame that
// lacks it: the stamp goes out with the piece that completes the frame, or before it.
int PageChecker::write_stamped(sqlite3_file* wal, std::span<char> bytes, std::uint64_t at) {
  if (check_ == CheckedVfs::Check::ledger || layout_.page_bytes == 0) return SQLITE_IOERR_WRITE;
  const ByteRange range{.begin = at, .end = at + bytes.size()};
  written_.add(range);
  for (const std::uint64_t frame : layout_.frames_in(range)) {
    const ByteRange whole = layout_.all_of(frame);
    const ByteRange piece = range.within(whole);
    const std::span<char> own = bytes.subspan(piece.begin - at, piece.size());
    if (piece == whole) {
      if (!stamp(own)) return SQLITE_IOERR_WRITE;
    } else if (const int code = stamp_if_last(wal, own, piece); code != SQLITE_OK) {
      return code;
    }
  }
  return wal->pMethods->xWrite(wal, bytes.data(), static_cast<int>(bytes.size()),
                               static_cast<sqlite3_int64>(at));
}

int PageChecker::stamp_if_last(sqlite3_file* wal, std::span<char> bytes, ByteRange piece) {
  const std::uint64_t frame = layout_.frame_at(piece.begin);
  const ByteRange whole = layout_.all_of(frame);
  unstamped_.add(piece.within(layout_.page_of(frame)));
  if (!written_.has_all(whole) || !unstamped_.has_all(layout_.page_of(frame))) return SQLITE_OK;
  unstamped_.remove(whole);
  std::string joined(whole.size(), '\0');
  const int code = wal->pMethods->xRead(wal, joined.data(), static_cast<int>(joined.size()),
                                        static_cast<sqlite3_int64>(whole.begin));
  if (code != SQLITE_OK && code != SQLITE_IOERR_SHORT_READ) return code;
  const std::span<char> place = std::span(joined).subspan(piece.begin - whole.begin, bytes.size());
  std::ranges::copy(bytes, place.begin());
  if (!stamp(joined)) return SQLITE_IOERR_WRITE;
  std::ranges::copy(place, bytes.begin());
  const ByteRange of_stamp{.begin = whole.end - kStampBytes, .end = whole.end};
  if (piece.within(of_stamp) == of_stamp) return SQLITE_OK;
  return wal->pMethods->xWrite(wal, &joined[joined.size() - kStampBytes], kStampBytes,
                               static_cast<sqlite3_int64>(of_stamp.begin));
}

}  // namespace quorate::pages
