// Makes SQLite's write-ahead log durable on demand, and limits its size. There is one instance, for
// the writer's connection, used by the writer's thread.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstdint>
#include <filesystem>
#include <future>
#include <optional>
#include <utility>

#include "base/files/disk.hpp"
#include "base/files/file.hpp"
#include "base/util/error.hpp"
#include "core/storage/paced_writeback.hpp"
#include "engines/sqlite/base/footprint.hpp"

namespace quorate::pages {

class WriteAheadLog {
 public:
  // The log's limit is the size of the database, but between these: 64 and 128 MiB, unless the
  // footprint has a lower one. A checkpoint begins at half of the limit, and at the limit commits
  // wait for it.
  static constexpr int kLeastLimitPages = WalFootprint{}.least_limit_pages;
  static constexpr int kMostLimitPages = 32'000;

  // From now on, SQLite runs checkpoints only when asked to.
  explicit WriteAheadLog(SQLite::Database& connection, const WalFootprint& footprint = {});
  WriteAheadLog(const WriteAheadLog&) = delete;
  WriteAheadLog& operator=(const WriteAheadLog&) = delete;

  // Writes the log of a database again, and syncs it. Must be called before the database is opened.
  // If the previous process failed to sync the log, parts of it may exist only in the OS cache, and
  // would never reach the disk even though a later sync succeeds. Errors: io_error, disk_full.
  static Result<void> rewrite_and_sync(const std::filesystem::path& database);

  // Makes all commits durable. Syncs the log itself, so readers cannot get in the way. After an
  // error here or in tend(), the connection must be closed.
  Result<void> sync();

  // Copies the log into the database file as far as readers allow, without waiting for them.
  Result<void> checkpoint();

  // Must be called before each commit. Allocates what the database file needs to take the log over,
  // with this many pages. Otherwise other data could fill the disk, and then the log could never be
  // emptied. Returns false if there is no room.
  bool make_room(std::int64_t database_pages);
  // Pages in the database as of the last commit; 0 if the log does not know.
  std::int64_t database_pages() const;
  // Whether shrink() may free much space. False from then until the next commit.
  bool is_large() const;
  // Whether it has grown far beyond the size at which it is restarted, as readers cause it to.
  bool is_overlong() const;

  // Must be called after each commit. Writes new commits to the disk bit by bit, so that the fsync
  // of a checkpoint, which would delay those of others, finds little to do. Once the log is long
  // enough, another thread copies it into the database file while commits continue, and does so
  // again if they have added a lot in the meantime. The writer then copies the small rest, so that
  // the log can be restarted. A long-running reader prevents that. Past a limit, this therefore
  // waits briefly for readers, once each time the log has grown by a certain amount. It also waits
  // for the copying if the disk is slower than the commits. A log that grows beyond the free
  // space that is left, or on a disk that is low, is emptied instead.
  Result<void> maintain();
  // Must be called while a transaction grows to this many pages, to write those bit by bit as well.
  Result<void> write_ahead(std::size_t pages);
  // Copying a huge transaction takes so long that the writer would seem to hang, so another thread
  // does that. While is_huge(), this must be called now and then between transactions. It empties
  // the log once little is left to copy.
  Result<void> work_off();
  bool is_huge() const { return is_huge_; }

  // Copies the whole log into the database file and truncates it, unless a reader is in the way or
  // the disk has no room.
  Result<void> shrink();

  // Copies the whole log into the database file and truncates it. Errors: io_error, if a reader is
  // in the way.
  Result<void> empty();

  // Returns whether the log has been restarted since the last call, which means that everything
  // before the last commit is in the database file. Throws SQLite::Exception.
  bool take_restart();

  // Returns whether the log's file has been deleted or replaced. Readers that open the database
  // after that do not see what it holds.
  bool is_deleted() const;

  // Counts the commits of all other connections. The count starts at an arbitrary number, so only
  // differences have a meaning. Checkpoints do not count, no matter which connection runs them.
  // Throws SQLite::Exception.
  std::uint32_t count_others_commits() const;

 private:
  // Reads the header of the log's index, which all connections share. Throws SQLite::Exception.
  std::uint32_t index_word(std::size_t position) const;
  std::uint64_t free_bytes() const;
  const char* file_name() const;
  Result<void> start_writing(PacedWriteback& writeback, std::uint64_t pages);
  Result<void> copy_if_due();
  void fit_limit_to_database();
  Result<void> disable_checkpoint_on_close(Result<void> failure);
  static int on_commit(void* self, sqlite3* database, const char* schema, int pages);
  Result<void> run(int mode);
  Result<int> wait_for_copying();
  Result<void> start_over_if_readers_allow();
  Result<void> copy_here(int mode);

  SQLite::Database& connection_;
  const WalFootprint footprint_;
  // Valid while another thread is copying, or if its result has not been taken yet.
  std::future<Result<int>> copying_;
  // Commits of this connection.
  std::uint32_t commits_ = 0;
  // Pages in the log as of the last commit.
  int pages_ = 0;
  // The most that it has had since shrink(), which is about the size of its file.
  int most_pages_ = 0;
  // The last commit has taken that beyond another MiB.
  bool has_grown_ = false;
  // make_room() has failed, so the database file may be too short for what has been committed.
  bool lacks_room_ = false;
  // The last make_room() has found room for so many pages, while no other thread was copying.
  std::int64_t roomy_pages_ = 0;
  // Identifies the current run of the log.
  std::uint32_t salt_ = 0;
  // Pages in the log that other threads have copied.
  int copied_ = 0;
  // Size of a page in the log.
  const std::uint64_t frame_bytes_;
  const std::filesystem::path database_;
  // Of the log's file, since the first commit; 0 if there is none.
  std::optional<std::uint64_t> inode_;
  // Open once its writeback is paced.
  std::optional<File> file_;
  PacedWriteback writeback_;
  PacedWriteback uncommitted_writeback_;
  bool is_huge_ = false;
  // Counts from the next restart on.
  int limit_ = footprint_.least_limit_pages;
  int checkpoint_at_;
  int restart_at_;
};

}  // namespace quorate::pages
