// Notices when the latest moment of a backup cannot be restored any more. Reading from storage
// services costs money, so it reads only the files that it has taken over from another process,
// once, and otherwise goes by the names of the files. Blocks.
#pragma once

#include <functional>
#include <map>
#include <utility>

#include "server/backup/format/manifest_content.hpp"

namespace quorate {

class BackupWatch {
 public:
  // `on_listed` is told what the place holds, each time that is listed.
  using OnListed = std::function<void(const std::vector<BackupCatalog>&)>;
  explicit BackupWatch(OnListed on_listed) : on_listed_(std::move(on_listed)) {}

  // Does a small part of the work. `known` has a snapshot, and reaches up to `end`. Errors: corrupt
  // and not_found, if a new snapshot is needed; io_error. Without `has_main`, that snapshot is
  // known to be lost.
  Result<void> look(BackupStore& store, const BackupCatalog& known, Index end, bool has_main);
  // Does the same for the snapshots that the manifests list, and returns the databases that need a
  // new one. Follows each look(). Errors: io_error.
  Result<std::vector<DatabaseId>> look_at_listed(BackupStore& store, const BackupCatalog& known,
                                                 const SnapshotsByDatabase& snapshots);
  // This process has written the snapshot, so it need not be read.
  void note_written(const BackupSnapshot& snapshot);
  void note_listed(const BackupSnapshot& snapshot) {
    read_of_listed_[snapshot.database] = {.time_ms = snapshot.time_ms, .count = snapshot.parts};
  }

 private:
  struct ReadParts {
    // Of the snapshot.
    std::int64_t time_ms = 0;
    std::uint64_t count = 0;
  };

  const OnListed on_listed_;
  std::string snapshot_;
  // Of that snapshot and the log after it.
  std::vector<std::string> unread_;
  std::map<DatabaseId, ReadParts> read_of_listed_;
  std::uint64_t looks_ = 0;
};

}  // namespace quorate
