#include "engines/sqlite/pages/page_checker.hpp"

#include <bit>
#include <utility>

#include "engines/sqlite/pages/header_stamp.hpp"
#include "engines/sqlite/pages/page_stamp.hpp"
#include "engines/sqlite/pages/wal_index.hpp"

namespace quorate {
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
  const PageNumber page = field_at({frame.data(), frame.size()}, 0);
  const std::span<char> bytes = frame.subspan(kFrameHeaderBytes);
  if (page == 0 || (page == 1 && bytes[kReservedBytesField] != kStampBytes)) return false;
  if (!commits_before_) commits_before_ = index_word(kCommitsWord);
  ledger_.expect(page, stamp_page(page, bytes));
  return true;
}

// A stamp depends on the frame's header and its page, which may arrive in any order and in pieces.
// So only whole frames are stamped on their way, and the others in the file.
int PageChecker::write_stamped(sqlite3_file* wal, std::span<char> bytes, std::uint64_t at) {
  if (check_ == CheckedVfs::Check::ledger || layout_.page_bytes == 0) return SQLITE_IOERR_WRITE;
  const ByteRange range{.begin = at, .end = at + bytes.size()};
  std::vector<std::uint64_t> partial;
  for (const std::uint64_t frame : layout_.frames_in(range)) {
    const ByteRange whole = layout_.all_of(frame);
    if (range.within(whole) != whole) {
      partial.push_back(frame);
      unstamped_.add(range.within(layout_.page_of(frame)));
    } else if (!stamp(bytes.subspan(whole.begin - at, whole.size()))) {
      return SQLITE_IOERR_WRITE;
    }
  }
  written_.add(range);
  int code = wal->pMethods->xWrite(wal, bytes.data(), static_cast<int>(bytes.size()),
                                   static_cast<sqlite3_int64>(at));
  for (const std::uint64_t frame : partial) {
    if (code == SQLITE_OK) code = stamp_in_file(wal, frame);
  }
  return code;
}

int PageChecker::stamp_in_file(sqlite3_file* wal, std::uint64_t frame) {
  const ByteRange whole = layout_.all_of(frame);
  if (!written_.has_all(whole) || !unstamped_.has_all(layout_.page_of(frame))) return SQLITE_OK;
  unstamped_.remove(whole);
  std::string bytes(whole.size(), '\0');
  const int code = wal->pMethods->xRead(wal, bytes.data(), static_cast<int>(bytes.size()),
                                        static_cast<sqlite3_int64>(whole.begin));
  if (code != SQLITE_OK) return code;
  if (!stamp(bytes)) return SQLITE_IOERR_WRITE;
  return wal->pMethods->xWrite(wal, &bytes[bytes.size() - kStampBytes], kStampBytes,
                               static_cast<sqlite3_int64>(whole.end - kStampBytes));
}

}  // namespace quorate
