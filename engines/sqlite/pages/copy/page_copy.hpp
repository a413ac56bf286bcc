// A node's database: an ordinary SQLite file in WAL mode that changes only by the pages in the log,
// with the checksums of its pages and the state beside it.
//
// Durability. The file and the state take each entry or group, in that order, and neither waits for
// the disk. flush() makes the file durable and then stores the checksums: that is a checkpoint.
// After a crash, the entries since the checkpoint are applied again, and each of the three skips
// what it has. If they cannot belong together, the copy is distrusted until it is replaced.
//
// The file of a plain database has only part of the row (header_stamp.hpp). The rest is stored with
// each checkpoint, so it is that of the checkpoint until the missing entries have been applied.
//
// Threads: the engine's. Everything here may throw SQLite::Exception.
#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/storage/replicated_engine.hpp"
#include "engines/sqlite/pages/copy/page_writer.hpp"
#include "engines/sqlite/pages/copy/pinned_copy.hpp"
#include "engines/sqlite/pages/layout/page_changes.hpp"
#include "engines/sqlite/pages/state/copy_state.hpp"

namespace quorate::pages {

struct BatchGroup;

class PageCopy {
 public:
  // Opens a file that has this row in this page. For a plain database, they are its stamp and 0.
  PageCopy(const std::filesystem::path& file, OwnRow row, PageNumber own_page);
  // Opens a plain database whose stamp another program has erased. read_meta() fails with
  // SQLITE_CORRUPT until its content is trusted. It then continues from `stamp`.
  static std::unique_ptr<PageCopy> open_unstamped(const std::filesystem::path& file, OwnRow stamp);
  // Gives a file with an empty _cluster_meta in this page its row and a new state, durably.
  static Result<void> create(const std::filesystem::path& file, PageNumber own_page,
                             const ClusterMeta& meta);
  // Takes a checkpoint if it can, so that the next start has nothing to apply again.
  ~PageCopy();

  // These work as in EngineReplica. After a failure, the caller calls release().
  ClusterMeta read_meta();
  Result<void> write_meta(const ClusterMeta& meta);
  CopyProgress progress() const { return progress_; }
  Result<void> apply(std::string_view changes);
  Result<void> commit_at(Position position, const MetaChange& change);
  void release() noexcept;
  std::optional<std::string> find_outcome(const std::string& key);
  Result<std::uint64_t> flush();
  Result<void> free_space();
  Result<void> check_health();
  // Moves all of the write-ahead log into the database file, if possible.
  void empty_log();

  // These work as in EngineReplica, but trust_content() does not check that the file is sound.
  // Without `accepts_changes`, it is confirm_content().
  EntryRange missing_entries() const;
  Result<void> trust_content(bool accepts_changes);
  void put_back_files_on_close() { puts_back_files_ = true; }
  // Whether the pages are as trust_content() has found them, and not as the log has left them.
  bool has_left_log();
  bool lacks_stamp() const { return lacks_stamp_; }
  bool is_held_up_by_readers() const { return log_.is_overlong(); }
  // Like apply() and commit_at() for each of its batches. Precondition: the history is empty.
  Result<void> commit_group(const BatchGroup& group);
  // Commits what is held, durably, without a log entry.
  Result<void> commit_in_place();

  // As of the last commit.
  const std::shared_ptr<CommittedCopy>& committed() const { return committed_; }
  const OwnRow& row() const { return committed_->row; }
  const PageLayout& layout() const { return committed_->layout; }
  const Checksums& checksums() const { return committed_->checksums; }
  const Footprint& footprint() const { return footprint_of(layout().policy()); }
  // Precondition: check_level() has succeeded. Valid until the next write.
  HistoryKeeper& history() { return state_->history(); }
  // Whether the history must have an entry soon, even one without changes. Precondition: as above.
  bool needs_tick() { return history().is_overdue() || has_untold_restore(); }
  // The total size of the outcomes that are larger than this, and would outlast an entry made now.
  // Precondition: as above.
  std::uint64_t bytes_of_outcomes_above(std::size_t bytes);
  // Errors: quarantined, if nothing may be built on this copy; internal, while entries are missing.
  Result<void> check_level();
  // Reads a page as all nodes have it, whatever is held. Fails with SQLITE_CORRUPT if it does not
  // match its checksum. Keeps a read transaction open until end_reading() or the next write.
  void read(PageNumber page, std::string& bytes);
  void end_reading() noexcept;

 private:
  void open_state();
  Result<void> put_back_files();
  bool file_is_ahead() const { return progress_.applied.index < row().progress.applied.index; }
  bool has_checksums_of_file() const { return checksums().digest() == row().pages_digest; }
  Result<void> check_trusted();
  Result<void> begin_writing();
  Result<void> commit_held(const CopyProgress& next, const MetaChange& change,
                           std::span<const std::uint64_t> passed_digests);
  Result<void> commit_file(const CopyProgress& next, const MetaChange& change);
  void catch_up_row(const CopyProgress& next);
  Result<void> check_row_is_known();
  void tell_of_restore(const CopyProgress& last);
  bool has_untold_restore();
  Result<void> level(OwnRow row, const MetaChange& change, bool is_repair = false);
  Checkpoint checkpoint_at(const CopyProgress& progress) const;

  const std::shared_ptr<CommittedCopy> committed_;
  // Its ledger is what readers check pages against. Empty while the checksums are not the file's.
  const std::shared_ptr<CheckedVfs> readers_;
  PageFile file_;
  WriteAheadLog log_;
  FileWatch watch_;
  PageWriter pages_;
  // Reads while file_ holds changes. Opened when first needed.
  std::optional<PageFile> beside_;
  // Nullopt if there is none that belongs to the file.
  std::optional<CopyState> state_;
  // Why the copy cannot be used; empty if it can.
  std::string distrust_;
  // As of the last entry that the file, the state and the checksums all have.
  CopyProgress progress_;
  std::uint64_t checkpoint_index_ = 0;
  // An entry has been committed since the checkpoint, or since the files were opened.
  bool needs_flush_ = false;
  // See OwnRow::log_base.
  std::uint64_t log_base_;
  bool is_writing_ = false;
  bool lacks_stamp_ = false;
  bool puts_back_files_ = false;
};

}  // namespace quorate::pages
