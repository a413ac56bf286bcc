// Takes the snapshots of all databases, and writes the manifests that list them. A *renewal* takes
// those that have changed, so that the log before it can expire. In between, a database that is
// lost, or whose snapshot has failed, gets one by itself. None waits for another that fails. The
// work is spread over the keeper's rounds, so that the log is backed up meanwhile.
//
// Threads: the keeper's. Blocks.
#pragma once

#include <utility>

#include "config/serve_config.hpp"
#include "server/backup/format/manifest_content.hpp"
#include "server/backup/writing/backup_watch.hpp"
#include "server/backup/writing/backup_writer.hpp"
#include "server/backup/writing/snapshot_needs.hpp"
#include "server/backup/writing/unfinished_writes.hpp"

namespace quorate {

class SnapshotKeeper {
 public:
  // All outlive this object, which lasts for one leadership of one timeline.
  struct Parts {
    BackupStore& store;
    DatabaseDirectory& databases;
    BackupWriter& writer;
    BackupWatch& watch;
    const LogCutter& log;
    const UnfinishedWrites& unfinished;
    const BackupOptions& options;
  };
  struct Round {
    BackupCatalog& files;
    const LogCutter::Target& node;
    std::function<bool()> is_over = {};
    std::function<Result<void>()> keep_log = {};
  };

  explicit SnapshotKeeper(const Parts& parts) : parts_(parts) {}

  // Adds the file `snapshot-*` from which the log continues, after this index.
  Result<void> begin_log(const Round& round, Index after);
  // Learns what other leaders have left, and which databases are gone. Precedes all below.
  Result<void> take_over(BackupCatalog& files);
  // Takes the snapshots that are due, until the round is over. Their failures are in needs().
  Result<void> advance(const Round& round);
  bool is_busy() const { return job_.has_value(); }
  // Returns whether advance() has left work that need not wait, since the last call.
  bool take_progress() { return std::exchange(has_progress_, false); }

  const SnapshotNeeds& needs() const { return needs_; }
  // The snapshots that the next manifest would list.
  const SnapshotsByDatabase& listed() const { return snapshots_; }
  // Whether no database can be restored to the end of the log before the next manifest.
  bool is_awaited(const BackupCatalog& files) const;

  void renew() { is_renewal_due_ = true; }
  void lose(DatabaseId id, Index index = 0);
  // The log so far cannot be relied on.
  void lose_log();

 private:
  // A manifest that is being made.
  struct Job {
    BackupManifest manifest;
    Catalog catalog;
    // Paths of parts that no manifest needs.
    std::vector<std::string> expired = {};
    std::deque<DatabaseId> waiting = {};
    // Databases that are not ready, and until when the manifest waits for those.
    std::deque<DatabaseId> deferred = {};
    std::optional<SteadyTime> patience = {};
  };

  Result<void> begin(const Round& round);
  Result<void> plan_renewal(const BackupCatalog& files, Job& job);
  void keep_database(const Round& round, DatabaseId id);
  // For a snapshot that the manifest lists, and for one that has a file `snapshot-*`.
  Result<void> take_listed(const Round& round, BackupWriter::Order order);
  Result<void> take_named(const Round& round, BackupWriter::Order order);
  Result<void> add_name(BackupCatalog& files, BackupSnapshot snapshot);
  Result<void> finish(const Round& round);
  void want(DatabaseId id);

  const Parts parts_;
  SnapshotNeeds needs_;
  // The wanted databases that the last round has found deleted.
  std::vector<DatabaseId> deleted_;
  // Those of the manifest with this time, and those that were taken or are wanted since.
  SnapshotsByDatabase snapshots_;
  std::int64_t based_on_ms_ = 0;
  bool is_manifest_due_ = false;
  std::int64_t renewed_ms_ = 0;
  bool is_renewal_due_ = false;
  bool is_log_lost_ = false;
  std::optional<Job> job_;
  bool has_progress_ = false;
};

// Returns the name of a database for messages, or its id if it has none.
std::string name_for_backup(const DatabaseDirectory& databases, DatabaseId id);

}  // namespace quorate
