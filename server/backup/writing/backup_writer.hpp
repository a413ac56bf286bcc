// Uploads snapshots and other files to the timeline that this process holds.
//
// Threads: the keeper's. Blocks.
#pragma once

#include <chrono>
#include <functional>
#include <string>

#include "server/backup/writing/own_timeline.hpp"
#include "server/backup/writing/snapshot_parts.hpp"

namespace quorate {

class BackupWriter {
 public:
  struct Order {
    DatabaseId database = 0;
    // The snapshot must have this index, and gets no earlier time than this.
    Index least_index = 0;
    std::int64_t least_ms = 0;
    // The database has all its entries up to here, so an earlier snapshot with this digest gets
    // this index.
    Index idle_index = 0;
    Digest idle_digest = {};
    // Called between the parts, once for each round that passes. May be empty.
    std::function<Result<void>()> meanwhile = {};
  };

  // `every` is the time between two rounds.
  BackupWriter(RunningCluster& cluster, BackupStore& store, OwnTimeline& timeline,
               std::chrono::milliseconds every)
      : cluster_(cluster), store_(store), timeline_(timeline), every_(every) {}

  // Adds a file that restores rely on, if the timeline is still this process's. Without bytes, it
  // has the key's fingerprint.
  Result<void> add_file(const BackupCatalog& files, const std::string& name,
                        std::string_view bytes = {});
  // Uploads the parts of a snapshot. Error, among others: node_unavailable (retry).
  Result<BackupSnapshot> put_snapshot(const BackupCatalog& files, const Order& order);

 private:
  Result<BackupSnapshot> put_parts(const BackupCatalog& files, const Order& order,
                                   SnapshotParts& parts);

  RunningCluster& cluster_;
  BackupStore& store_;
  OwnTimeline& timeline_;
  const std::chrono::milliseconds every_;
};

}  // namespace quorate
