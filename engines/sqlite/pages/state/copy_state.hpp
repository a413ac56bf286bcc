// The state database as its node writes it: which entries it has, and when it is durable.
//
// Threads: the engine's. Everything here may throw SQLite::Exception.
#pragma once

#include <filesystem>

#include "engines/sqlite/pages/files/file_watch.hpp"
#include "engines/sqlite/pages/files/write_ahead_log.hpp"
#include "engines/sqlite/pages/history/held_history.hpp"
#include "engines/sqlite/pages/history/history_keeper.hpp"
#include "engines/sqlite/pages/state/state_database.hpp"

namespace quorate::pages {

class CopyState {
 public:
  explicit CopyState(const std::filesystem::path& file, const Footprint& footprint = {});

  StateDatabase& database() { return database_; }
  FileWatch& watch() { return watch_; }
  // Valid until a write fails.
  HistoryKeeper& history();
  // The state has this entry and all before it, and perhaps later ones that do not change it.
  std::uint64_t applied_index() const { return applied_index_; }

  // Stores what an entry changes, unless the state has it already. Not durable. `added` may be
  // null. With `tells_of_restore`, the entry's history begins with a restore.
  Result<void> apply(const CopyProgress& after, const MetaChange& change, HeldHistory* added,
                     bool tells_of_restore);
  // Raises the file's format to this one, durably, if it is lower.
  Result<void> raise_format(ClusterFormat format);
  // Runs writes to the history in one transaction.
  void write_history(const std::function<void(HistoryKeeper&)>& writes);
  // Derives the lineage of the history that is stored. On a full disk, the next write does.
  void open_history();
  // Stores the checkpoint, and makes everything durable.
  Result<void> save(const Checkpoint& checkpoint, Checksums& checksums);
  // The same, but the state is also declared to be as of the checkpoint, with this change.
  Result<void> reset(const Checkpoint& checkpoint, Checksums& checksums, const MetaChange& change);

  Result<void> free_space() { return log_.shrink(); }
  // Must be called now and then. It also ends the erasure of history that has expired, and adds to
  // an index of the history that is behind.
  Result<void> check_health();

 private:
  Result<void> erase_expired();
  // Returns false if the disk is full.
  bool try_write_history(const std::function<void(HistoryKeeper&)>& writes);
  // Takes a step in a transaction of its own, unless space is short. Returns whether it has.
  bool index_history(std::uint64_t more_bytes);

  StateDatabase database_;
  WriteAheadLog log_;
  FileWatch watch_;
  std::optional<HistoryKeeper> history_;
  std::uint64_t applied_index_;
  // The file or its write-ahead log may still have the bytes of history that has expired.
  bool holds_expired_ = false;
  // The index has found no space since the last check_health().
  bool is_index_paused_ = false;
  // applied_index_ at the last check_health().
  std::uint64_t checked_index_ = 0;
};

}  // namespace quorate::pages
