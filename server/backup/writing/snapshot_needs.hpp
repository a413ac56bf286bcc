// Knows which databases need a snapshot, when each may be tried, and which cannot be restored
// meanwhile. Those are *lost*, and have a file in the backup, so that the next leader knows it too.
//
// Threads: the keeper's.
#pragma once

#include <chrono>
#include <deque>
#include <map>
#include <optional>

#include "base/util/waiting.hpp"
#include "server/backup/format/backup_catalog.hpp"

namespace quorate {

struct SnapshotNeeds {
  // The last snapshot has failed, perhaps for lack of space.
  struct Failure {
    Error error;
    std::chrono::milliseconds pause{0};
    SteadyTime retry_at;
  };

  // Returns the wanted databases that need not wait after a failure.
  std::deque<DatabaseId> due() const;
  // The next attempt waits for two rounds, and then twice as long each time.
  void note_failure(DatabaseId id, Error error, std::chrono::milliseconds every);
  std::optional<Error> failure() const;
  // Wants no other snapshot, and returns true, unless its database was lost after it began.
  bool meet(const BackupSnapshot& snapshot);

  // These block. The first adds the files that are missing. Errors: the store's.
  Result<void> store_losses(BackupStore& store, BackupCatalog& files) const;
  void end_loss(DatabaseId id, BackupStore& store, BackupCatalog& files);

  std::map<DatabaseId, std::optional<Failure>> wanted;
  // The index that the snapshot must have.
  std::map<DatabaseId, Index> lost;
};

}  // namespace quorate
