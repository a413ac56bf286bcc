// Backs up the databases besides `main`. After each snapshot of `main`, it takes one of each
// database that has changed, and then writes a manifest. An idle database costs no request. The
// work is spread over the keeper's rounds, so that the log is backed up meanwhile.
//
// Threads: the keeper's. Blocks.
#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "server/backup/format/log_cutter.hpp"
#include "server/backup/format/manifest_content.hpp"
#include "server/backup/writing/snapshot_parts.hpp"
#include "server/backup/writing/unfinished_writes.hpp"

namespace quorate {

class ManifestKeeper {
 public:
  // What the keeper lends for one round.
  struct Round {
    // Has a snapshot.
    BackupCatalog& files;
    const LogCutter& log;
    const UnfinishedWrites& unfinished;
    std::function<bool()> is_over;
    std::function<Result<void>(SnapshotParts&, BackupSnapshot&)> put_parts;
    std::function<Result<void>(const std::string& name, const std::string& bytes)> add_file;
  };

  // `databases` may be null. `every` is the time between two rounds.
  ManifestKeeper(BackupStore& store, DatabaseDirectory* databases, std::chrono::milliseconds every)
      : store_(store), databases_(databases), every_(every) {}

  // Works on the manifest that is due, if any, until the round is over.
  void advance(const Round& round);
  // Returns whether advance() has left work that need not wait, since the last call.
  bool take_progress() { return std::exchange(has_progress_, false); }
  const std::optional<FailedSnapshot>& failure() const { return failure_; }

  // Whether the latest writes can be restored only once the next manifest is there.
  bool is_awaited(const BackupCatalog& files) const;
  // The log so far cannot be relied on, so the next manifest must begin after this call.
  void await_another();
  // Has another manifest made, for which all snapshots are read back first.
  void distrust() { is_distrusted_ = true; }
  // Another process keeps the backup now, or this one keeps another timeline.
  void forget();

 private:
  // A manifest that is being made.
  struct Job {
    BackupManifest manifest;
    Catalog catalog;
    // Paths of parts that no manifest needs.
    std::vector<std::string> expired = {};
    // Databases that need a snapshot, or whose snapshot is to be read back.
    std::deque<DatabaseId> waiting = {};
    bool reads_back = false;
    // Since when no snapshot could be had; 0 if the last one could.
    std::int64_t stalled_since_ms = 0;
  };

  Result<void> work(const Round& round);
  Result<void> begin(const Round& round);
  Result<void> take_over(const BackupCatalog& files);
  Result<void> add_snapshot(const Round& round, const DatabaseRecord& record);
  Result<void> keep_database(const Round& round, DatabaseId id);
  Result<void> finish(const Round& round);
  bool is_current(const DatabaseRecord& record) const;

  BackupStore& store_;
  DatabaseDirectory* const databases_;
  const std::chrono::milliseconds every_;
  // Those of the manifest with this time, and those that were taken since.
  SnapshotsByDatabase snapshots_;
  std::int64_t based_on_ms_ = 0;
  std::optional<Job> job_;
  std::optional<FailedSnapshot> failure_;
  bool needs_another_ = false;
  bool is_distrusted_ = false;
  bool has_progress_ = false;
};

}  // namespace quorate
