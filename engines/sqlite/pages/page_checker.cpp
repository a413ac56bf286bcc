#include "engines/sqlite/pages/page_checker.hpp"

#include <bit>
#include <utility>

#include "engines/sqlite/pages/gathered_frames.hpp"
#include "engines/sqlite/pages/header_stamp.hpp"
#include "engines/sqlite/pages/page_stamp.hpp"

namespace quorate {
namespace {

constexpr std::size_t kLogHeadBytes = 32;
constexpr std::size_t kSmallestPageBytes = 512;
constexpr std::size_t kReservedBytesField = 20;
constexpr int kFirstReadLock = 3;
// Each region of the WAL index begins with so many words: first its header, then the page of each
// frame.
constexpr std::uint64_t kRegionWords = 4096;
constexpr std::uint64_t kIndexHeadWords = 34;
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
  if (!commits_before_) return;
  index_word(kCommitsWord) != *commits_before_ ? ledger_.settle() : ledger_.undo();
  commits_before_.reset();
}

std::uint32_t PageChecker::index_word(std::uint64_t position) const {
  const std::uint64_t region = position / kRegionWords;
  if (region >= regions_.size() || regions_[region] == nullptr) return 0;
  return regions_[region][position % kRegionWords];
}

PageNumber PageChecker::page_of_frame(std::uint64_t at) const {
  return index_word(kIndexHeadWords + (at - kLogHeadBytes) / (kFrameHeadBytes + page_bytes_));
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
  page_bytes_ = bytes.size();
  return check(static_cast<PageNumber>(at / page_bytes_ + 1), bytes);
}

// Outside of a transaction, a checkpoint is copying the page. It stays as wrong as it is.
bool PageChecker::check_in_log(std::span<char> bytes, std::uint64_t at) {
  if (!is_whole_page(bytes) || !reader_.has_begun()) return true;
  page_bytes_ = bytes.size();
  const PageNumber page = page_of_frame(at);
  // Where it may not write the WAL index, SQLite keeps one of its own.
  return page == 0 || check(page, bytes);
}

// The bytes are whole headers and pages. A page without its header replaces one of the same
// transaction, which the index knows.
bool PageChecker::stamp_frames(std::span<char> bytes, std::uint64_t at) {
  if (check_ == CheckedVfs::Check::ledger || page_bytes_ == 0) return false;
  for (std::size_t size = 0; !bytes.empty(); at += size, bytes = bytes.subspan(size)) {
    const bool is_head = (at - kLogHeadBytes) % (kFrameHeadBytes + page_bytes_) == 0;
    size = at == 0 ? kLogHeadBytes : is_head ? kFrameHeadBytes : page_bytes_;
    if (size > bytes.size()) return false;
    if (at == 0) continue;
    if (is_head) {
      head_at_ = at;
      head_page_ = field_at({bytes.data(), size}, 0);
      continue;
    }
    const PageNumber page = at == head_at_ + kFrameHeadBytes ? head_page_ : page_of_frame(at);
    if (page == 0 || (page == 1 && bytes[kReservedBytesField] != kStampBytes)) return false;
    if (!commits_before_) commits_before_ = index_word(kCommitsWord);
    ledger_.expect(page, stamp_page(page, bytes.first(size)));
  }
  return true;
}

}  // namespace quorate
