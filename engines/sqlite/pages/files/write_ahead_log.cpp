#include "engines/sqlite/pages/files/write_ahead_log.hpp"

#include <fcntl.h>
#include <pthread.h>
#include <sqlite3.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <filesystem>
#include <memory>
#include <utility>

#include "core/runtime/contention.hpp"
#include "core/storage/space_reserve.hpp"
#include "engines/sqlite/base/paced_file.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/format/wal_layout.hpp"
#include "engines/sqlite/pages/files/page_file.hpp"
#include "engines/sqlite/pages/files/wal_index.hpp"

namespace quorate::pages {
namespace {

// 8 MiB. The log grows by this much before a checkpoint that readers have held up is tried again.
constexpr int kRetryPages = 2'000;
constexpr std::size_t kCheckpointStepBytes = 256UL * 1024;
// 1 MiB. The writer copies this much itself.
constexpr int kLittlePages = 256;
// 64 MiB in one transaction.
constexpr int kHugePages = 16'000;
constexpr std::uint64_t kWritebackBytes = 512UL * 1024;
constexpr std::uint64_t kUsualFrameBytes = format::kFrameHeaderBytes + 4'096;
// The field nPage in the header of the log's index.
constexpr std::size_t kDatabasePages = 5;
constexpr int kRestartBusyTimeoutMs = 100;
constexpr int kBusyTimeoutMs = 2'000;

struct Copied {
  // Pages that are now in the database file.
  int pages = 0;
  // Pages in the log, as far as this connection knows.
  int log_pages = 0;
};

// Committed data is safe in the log, so it is not a failure yet if the database file cannot grow,
// or if another checkpoint is running.
Result<Copied> checkpoint_if_possible(sqlite3* database, int mode) {
  Copied copied;
  const int code =
      sqlite3_wal_checkpoint_v2(database, "main", mode, &copied.log_pages, &copied.pages);
  if (code == SQLITE_OK) return copied;
  if (code == SQLITE_FULL || code == SQLITE_BUSY) return Copied{};
  return std::unexpected(last_error(database));
}

// Copies nothing if no connection can be opened, for example because too many files are open.
Result<int> copy_log(const std::filesystem::path& file) {
  pthread_setname_np(pthread_self(), "checkpoint");
  std::unique_ptr<PageFile> connection;
  const Result<void> opened = guarded([&]() -> Result<void> {
    connection = std::make_unique<PageFile>(file, PageFile::Access::write);
    return {};
  });
  if (!opened) return 0;
  sync_in_steps<kCheckpointStepBytes>(database_file_of(connection->database().getHandle()));
  const Result<Copied> copied =
      checkpoint_if_possible(connection->database().getHandle(), SQLITE_CHECKPOINT_PASSIVE);
  if (!copied) return fail(copied);
  return copied->pages;
}

}  // namespace

WriteAheadLog::WriteAheadLog(SQLite::Database& connection, const WalFootprint& footprint)
    : connection_(connection),
      footprint_(footprint),
      frame_bytes_(format::kFrameHeaderBytes +
                   connection.execAndGet("PRAGMA page_size").getInt64()),
      database_(connection.getFilename()),
      writeback_(kWritebackBytes),
      checkpoint_at_(limit_ / 2),
      restart_at_(limit_) {
  const auto file_bytes = system_disk().size_of(with_suffix(database_, "-wal"));
  most_pages_ = static_cast<int>(file_bytes.value_or(0) / frame_bytes_);
  sqlite3_wal_hook(connection.getHandle(), &WriteAheadLog::on_commit, this);
  int growth_bytes = footprint.growth_bytes;
  sqlite3_file_control(connection.getHandle(), "main", SQLITE_FCNTL_CHUNK_SIZE, &growth_bytes);
}

// SQLite allocates by writing a zero to each block beyond the end of the file. That would damage
// pages that another thread is copying there. So the size must be looked up, because a checkpoint
// shortens the file, and nothing is allocated while one may be extending it. It does not go below
// the last commit, unless the checkpoint has begun before that.
bool WriteAheadLog::make_room(std::int64_t database_pages) {
  if (std::exchange(lacks_room_, false) && copying_.valid()) copying_.wait();
  if (database_pages == roomy_pages_ && database_pages == this->database_pages()) return true;
  roomy_pages_ = 0;
  auto size =
      static_cast<sqlite3_int64>(database_pages * (frame_bytes_ - format::kFrameHeaderBytes));
  std::error_code unknown;
  const std::uintmax_t found = std::filesystem::file_size(database_, unknown);
  const std::int64_t allocated = unknown ? 0 : static_cast<std::int64_t>(found);
  if (size <= allocated) {
    if (!copying_.valid()) roomy_pages_ = database_pages;
    return true;
  }
  // An allocation that fails may first take the rest of the disk.
  const std::uintmax_t needed = size - allocated + 2 * footprint_.growth_bytes;
  lacks_room_ =
      free_bytes() < needed || sqlite3_file_control(connection_.getHandle(), "main",
                                                    SQLITE_FCNTL_SIZE_HINT, &size) != SQLITE_OK;
  return !lacks_room_;
}

std::int64_t WriteAheadLog::database_pages() const {
  return index_word(kDatabasePages);
}

std::uint64_t WriteAheadLog::free_bytes() const {
  std::error_code ignored;
  return std::filesystem::space(database_, ignored).available;
}

bool WriteAheadLog::is_large() const {
  return most_pages_ >= kLittlePages;
}

bool WriteAheadLog::is_overlong() const {
  return is_large() && pages_ >= 2 * std::max(limit_, kLeastLimitPages);
}

int WriteAheadLog::on_commit(void* self, sqlite3*, const char*, int pages) {
  WriteAheadLog& log = *static_cast<WriteAheadLog*>(self);
  // The log has been restarted.
  if (pages <= log.pages_) {
    log.pages_ = log.copied_ = 0;
    log.is_huge_ = false;
    log.checkpoint_at_ = log.limit_ / 2;
    log.restart_at_ = log.limit_;
  }
  if (const int added = pages - log.pages_; added >= kHugePages) {
    // Others may write meanwhile, but a second huge transaction waits for the first.
    if (!log.is_huge_) log.restart_at_ = pages + added / 2;
    log.is_huge_ = true;
  }
  log.pages_ = pages;
  log.has_grown_ = pages / kLittlePages > log.most_pages_ / kLittlePages;
  log.most_pages_ = std::max(log.most_pages_, pages);
  ++log.commits_;
  return SQLITE_OK;
}

// PRAGMA data_version also changes when another program only runs a checkpoint. So this reads the
// commit counter in the log's index, which all connections share
// (https://sqlite.org/walformat.html).
std::uint32_t WriteAheadLog::count_others_commits() const {
  // The field iChange.
  return index_word(2) - commits_;
}

bool WriteAheadLog::take_restart() {
  // The field aSalt, which is different each time.
  const std::uint32_t salt = index_word(8);
  return std::exchange(salt_, salt) != salt;
}

const char* WriteAheadLog::file_name() const {
  return sqlite3_filename_wal(sqlite3_db_filename(connection_.getHandle(), "main"));
}

// No other file can get the inode while SQLite has the log open.
bool WriteAheadLog::is_deleted() const {
  if (inode_.value_or(0) == 0) return false;
  struct stat status = {};
  return ::stat(file_name(), &status) == 0 ? status.st_ino != inode_ : errno == ENOENT;
}

std::uint32_t WriteAheadLog::index_word(std::size_t position) const {
  return WalIndex(connection_.getHandle()).header_word(position);
}

Result<void> WriteAheadLog::sync() {
  sqlite3_file* log = nullptr;
  sqlite3_file_control(connection_.getHandle(), "main", SQLITE_FCNTL_JOURNAL_POINTER, &log);
  // If the log is not open, a checkpoint is enough to make everything durable.
  if (log == nullptr || log->pMethods == nullptr) return checkpoint();
  const int code = log->pMethods->xSync(log, SQLITE_SYNC_FULL);
  if (code == SQLITE_OK) return {};
  return disable_checkpoint_on_close(
      fail(ErrorCode::io_error, "The database's write-ahead log cannot be made durable."));
}

Result<void> WriteAheadLog::rewrite_and_sync(const std::filesystem::path& database) {
  constexpr std::size_t kBytesAtOnce = 1024UL * 1024;
  const std::filesystem::path path = with_suffix(database, "-wal");
  if (system_disk().size_of(path).value_or(0) == 0) return {};
  const auto file = system_disk().open(path, Disk::Access::write);
  if (!file) return fail(file);
  std::string bytes;
  for (std::uint64_t at = 0;; at += bytes.size()) {
    if (auto read = (*file)->read(at, kBytesAtOnce, bytes); !read) return read;
    if (bytes.empty()) return (*file)->sync();
    if (auto written = (*file)->write(at, bytes); !written) return written;
  }
}

// The OS may still return data that is not on the disk, so SQLite must not copy it into the
// database when the connection closes.
Result<void> WriteAheadLog::disable_checkpoint_on_close(Result<void> failure) {
  if (!failure)
    sqlite3_db_config(connection_.getHandle(), SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr);
  return failure;
}

Result<void> WriteAheadLog::run(int mode) {
  const int code =
      sqlite3_wal_checkpoint_v2(connection_.getHandle(), "main", mode, nullptr, nullptr);
  if (code == SQLITE_OK) return {};
  return std::unexpected(last_error(connection_.getHandle()));
}

Result<void> WriteAheadLog::checkpoint() {
  return run(SQLITE_CHECKPOINT_PASSIVE);
}

Result<void> WriteAheadLog::empty() {
  if (auto copied = wait_for_copying(); !copied) return fail(copied);
  return run(SQLITE_CHECKPOINT_TRUNCATE);
}

Result<void> WriteAheadLog::shrink() {
  most_pages_ = 0;
  is_huge_ = false;
  if (auto copied = wait_for_copying(); !copied) return disable_checkpoint_on_close(fail(copied));
  sqlite3_busy_timeout(connection_.getHandle(), 0);
  const Result<void> done = copy_here(SQLITE_CHECKPOINT_TRUNCATE);
  sqlite3_busy_timeout(connection_.getHandle(), kBusyTimeoutMs);
  return disable_checkpoint_on_close(done);
}

Result<int> WriteAheadLog::wait_for_copying() {
  if (!copying_.valid()) return 0;
  return copying_.get();
}

Result<void> WriteAheadLog::start_over_if_readers_allow() {
  sqlite3_busy_timeout(connection_.getHandle(), kRestartBusyTimeoutMs);
  const Result<void> done = copy_here(SQLITE_CHECKPOINT_RESTART);
  sqlite3_busy_timeout(connection_.getHandle(), kBusyTimeoutMs);
  return done;
}

Result<void> WriteAheadLog::copy_here(int mode) {
  checkpoint_at_ = pages_ + kRetryPages;
  if (!make_room(database_pages())) return {};
  const Result<Copied> copied = checkpoint_if_possible(connection_.getHandle(), mode);
  if (!copied) return fail(copied);
  // No other connection commits or copies now, so the two numbers belong together.
  if (copied->pages <= copied->log_pages) return {};
  return fail(
      ErrorCode::io_error,
      "The index of the database's write-ahead log is wrong. It is built anew when the database is "
      "opened again.");
}

// Does nothing if the file cannot be opened, for example because too many files are open.
Result<void> WriteAheadLog::start_writing(PacedWriteback& writeback, std::uint64_t pages) {
  if (!inode_) {
    struct stat status = {};
    inode_ = ::stat(file_name(), &status) == 0 ? status.st_ino : 0;
  }
  const std::uint64_t bytes = pages * frame_bytes_;
  // Otherwise a checkpoint flushes megabytes at once, and the commits of all databases wait.
  const bool is_paced = file_ || bytes >= footprint_.paced_from_bytes ||
                        (bytes >= kWritebackBytes && process_contention.exists());
  if (!is_paced) return {};
  if (!file_) file_.emplace(file_name(), O_RDONLY);
  if (!file_->is_open()) return {};
  if (writeback.wrote(file_->descriptor(), bytes)) return {};
  return fail(ErrorCode::io_error, "The disk does not take the database's write-ahead log.");
}

Result<void> WriteAheadLog::write_ahead(std::size_t pages) {
  // The latest ones are still in the cache.
  if (pages <= kHugePages) return {};
  return disable_checkpoint_on_close(start_writing(uncommitted_writeback_, pages - kHugePages));
}

Result<void> WriteAheadLog::work_off() {
  if (copying_.valid()) {
    if (copying_.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return {};
    const Result<int> copied = wait_for_copying();
    if (!copied) return disable_checkpoint_on_close(fail(copied));
    if (pages_ - *copied < kRetryPages) return shrink();
  }
  if (make_room(database_pages())) copying_ = std::async(std::launch::async, copy_log, database_);
  return {};
}

Result<void> WriteAheadLog::maintain() {
  if (auto started = start_writing(writeback_, pages_); !started)
    return disable_checkpoint_on_close(started);
  const bool takes_too_much = std::exchange(has_grown_, false) &&
                              free_bytes() < std::max<std::uint64_t>(SpaceReserve::kPlentyBytes,
                                                                     most_pages_ * frame_bytes_);
  if (takes_too_much) return shrink();
  if (is_huge_ && pages_ < restart_at_) return work_off();
  is_huge_ = false;
  return disable_checkpoint_on_close(copy_if_due());
}

// In SQLite before 3.51.3, committed rows may be lost if a checkpoint begins when the whole log has
// already been copied, and the writer, which may then restart the log, does so at the same moment
// (https://sqlite.org/wal.html#walresetbug). So another thread is only started while there is
// something to copy, and copies only once. Until it is done, the log is not restarted.
Result<void> WriteAheadLog::copy_if_due() {
  if (pages_ >= restart_at_) {
    if (auto copied = wait_for_copying(); !copied) return fail(copied);
    restart_at_ = pages_ + kRetryPages;
    // This connection would flush everything at once, and the commits of all databases would wait.
    if (process_contention.exists() && make_room(database_pages())) {
      if (auto copied = std::async(std::launch::async, copy_log, database_).get(); !copied)
        return fail(copied);
    }
    return start_over_if_readers_allow();
  }
  if (copying_.valid()) {
    if (copying_.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return {};
    const Result<int> copied = wait_for_copying();
    if (!copied) return fail(copied);
    const bool is_much_left = pages_ - *copied >= kLittlePages;
    // Otherwise, a reader is in the way.
    const bool can_be_copied = *copied > std::exchange(copied_, *copied);
    if (!is_much_left || !can_be_copied) return copy_here(SQLITE_CHECKPOINT_PASSIVE);
  } else if (pages_ < checkpoint_at_) {
    return {};
  }
  if (!make_room(database_pages())) return {};
  fit_limit_to_database();
  copying_ = std::async(std::launch::async, copy_log, database_);
  return {};
}

// The later a checkpoint comes, the more changes of a page it writes at once, and the more of its
// pages lie next to each other. A small database gains nothing from a log that is larger than
// itself.
void WriteAheadLog::fit_limit_to_database() {
  const auto limit = static_cast<int>(
      std::clamp<std::int64_t>(database_pages(), footprint_.least_limit_pages, kMostLimitPages));
  if (std::exchange(limit_, limit) == limit) return;
  connection_.tryExec("PRAGMA journal_size_limit = " + std::to_string(limit * kUsualFrameBytes));
}

}  // namespace quorate::pages
