#include "engines/sqlite/pages/files/appended_pages.hpp"

#include <filesystem>

#include "core/runtime/contention.hpp"
#include "core/storage/paced_writeback.hpp"
#include "core/storage/space_reserve.hpp"
#include "engines/sqlite/base/footprint.hpp"
#include "engines/sqlite/pages/files/wal_index.hpp"

namespace quorate::pages {
namespace {

// Fewer are not worth a sync of their own.
constexpr std::uint64_t kMinAppendedBytes = 512UL * 1024;
// A multiple of every page size. SQLite's VFS writes less than 128 KiB at once.
constexpr std::uint64_t kAppendStepBytes = 64UL * 1024;
// The commits of other databases wait for all that is on its way to the disk.
constexpr std::uint64_t kContendedAppendBytes = 256UL * 1024;

bool change_checkpoint_lock(sqlite3_file* file, int action) {
  constexpr int kCheckpointLock = 1;
  return file->pMethods->xShmLock(file, kCheckpointLock, 1, action | SQLITE_SHM_EXCLUSIVE) ==
         SQLITE_OK;
}

void check_file_call(int code) {
  if (code != SQLITE_OK) throw SQLite::Exception(sqlite3_errstr(code), code);
}

}  // namespace

std::unique_ptr<AppendedPages> AppendedPages::begin(SQLite::Database& database,
                                                    const PageLayout& before, PageNumber last) {
  const std::uint64_t end = std::uint64_t{last} * before.page_bytes;
  if (end < before.file_bytes() + kMinAppendedBytes) return nullptr;
  std::error_code unknown;
  if (std::filesystem::space(database.getFilename(), unknown).available <
      end - before.file_bytes() + SpaceReserve::kPlentyBytes)
    return nullptr;
  std::unique_ptr<AppendedPages> pages(new AppendedPages(database.getHandle(), before, last));
  if (!pages->has_lock_) return nullptr;
  check_file_call(pages->file_->pMethods->xFileSize(pages->file_, &pages->former_bytes_));
  const auto in_file = static_cast<PageNumber>(pages->former_bytes_ / before.page_bytes);
  // Beginning further on would leave a hole, for which no disk space is taken.
  if (before.pages > in_file || !WalIndex(database.getHandle()).pages_after(in_file).empty())
    return nullptr;
  pages->next_ = in_file + 1;
  return pages;
}

AppendedPages::AppendedPages(sqlite3* connection, const PageLayout& before, PageNumber last)
    : connection_(connection),
      file_(database_file_of(connection)),
      before_(before),
      last_(last),
      has_lock_(change_checkpoint_lock(file_, SQLITE_SHM_LOCK)) {}

// If the truncation fails, the pages only take space, as they do after a crash.
AppendedPages::~AppendedPages() {
  if (must_truncate_) {
    // SQLite would round the size up to its step of growth.
    int step_bytes = 0;
    file_->pMethods->xFileControl(file_, SQLITE_FCNTL_CHUNK_SIZE, &step_bytes);
    file_->pMethods->xTruncate(file_, former_bytes_);
    step_bytes = footprint_of(before_.policy()).wal.growth_bytes;
    file_->pMethods->xFileControl(file_, SQLITE_FCNTL_CHUNK_SIZE, &step_bytes);
  }
  if (has_lock_) change_checkpoint_lock(file_, SQLITE_SHM_UNLOCK);
}

bool AppendedPages::take(PageNumber page, std::string_view bytes) {
  if (next_ == before_.lock_page() && page > next_) take(next_, std::string(bytes.size(), '\0'));
  if (page != next_ || page > last_) return false;
  gathered_ += bytes;
  ++next_;
  if (page * bytes.size() % kAppendStepBytes == 0) write_gathered();
  const std::uint64_t step_bytes =
      process_contention.exists() ? kContendedAppendBytes : PacedWriteback::kCopyStepBytes;
  // Readers of pages wait during a commit, so the last sync comes before that.
  if (page == last_ || unsynced_bytes_ >= step_bytes) sync();
  // From the last page, SQLite learns the new size.
  return page != last_;
}

void AppendedPages::write_gathered() {
  must_truncate_ = true;
  const sqlite3_int64 end = sqlite3_int64{next_ - 1} * before_.page_bytes;
  const auto size = static_cast<int>(gathered_.size());
  check_file_call(file_->pMethods->xWrite(file_, gathered_.data(), size, end - size));
  unsynced_bytes_ += gathered_.size();
  gathered_.clear();
}

void AppendedPages::sync() {
  if (!gathered_.empty()) write_gathered();
  if (unsynced_bytes_ == 0) return;
  const int code = file_->pMethods->xSync(file_, SQLITE_SYNC_NORMAL);
  // The disk may also have lost pages of an unfinished checkpoint, so the WAL must stay.
  if (code != SQLITE_OK)
    sqlite3_db_config(connection_, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr);
  check_file_call(code);
  unsynced_bytes_ = 0;
}

void AppendedPages::finish() {
  sync();
  // Even a commit that fails may be in the WAL after a restart.
  must_truncate_ = false;
}

}  // namespace quorate::pages
