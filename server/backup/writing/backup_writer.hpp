// Uploads snapshots and other files to the timeline that this process holds. After a snapshot of
// `main` has failed, it refuses the next one for a while.
//
// Threads: the keeper's. Blocks.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>

#include "server/backup/format/log_cutter.hpp"
#include "server/backup/writing/backup_watch.hpp"
#include "server/backup/writing/own_timeline.hpp"
#include "server/backup/writing/snapshot_parts.hpp"
#include "server/cluster/running_cluster.hpp"

namespace quorate {

class BackupWriter {
 public:
  // Called between the parts of a snapshot.
  using Meanwhile = std::function<Result<void>()>;

  // `every` is the time between two rounds.
  BackupWriter(RunningCluster& cluster, BackupStore& store, OwnTimeline& timeline,
               const LogCutter& log, BackupWatch& watch, std::chrono::milliseconds every)
      : cluster_(cluster),
        store_(store),
        timeline_(timeline),
        log_(log),
        watch_(watch),
        every_(every) {}

  // Adds a file that restores rely on, if the timeline is still this process's.
  Result<void> add_file(const BackupCatalog& catalog, const std::string& name,
                        const std::function<Result<void>()>& put);
  // Adds a snapshot of `main` to the store and the catalog. If the last entry of `main` is not
  // after the backup's end, the snapshot gets `idle_index`.
  Result<void> take_snapshot(BackupCatalog& catalog, const std::stop_token& stop,
                             Index idle_index = 0, const Meanwhile& meanwhile = {});
  // Uploads the parts of any database's snapshot, and counts them in `snapshot`.
  Result<void> put_parts(const BackupCatalog& catalog, SnapshotParts& parts,
                         BackupSnapshot& snapshot, const std::stop_token& stop,
                         const Meanwhile& meanwhile);

  // Set if the last snapshot of `main` has failed.
  const std::optional<FailedSnapshot>& failure() const { return failed_snapshot_; }
  void forget_failure() { failed_snapshot_.reset(); }

 private:
  Result<void> add_snapshot(BackupCatalog& catalog, SnapshotParts& parts, Index idle_index,
                            const std::stop_token& stop, const Meanwhile& meanwhile);

  RunningCluster& cluster_;
  BackupStore& store_;
  OwnTimeline& timeline_;
  const LogCutter& log_;
  BackupWatch& watch_;
  const std::chrono::milliseconds every_;
  std::optional<FailedSnapshot> failed_snapshot_;
};

}  // namespace quorate
