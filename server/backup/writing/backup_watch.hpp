// Notices when the latest moment of a backup cannot be restored any more. Reading from storage
// services costs money, so it reads only the files that it has taken over from another process,
// once, and otherwise goes by the names of the files. Blocks.
#pragma once

#include <functional>
#include <utility>

#include "server/backup/format/backup_catalog.hpp"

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
  void note_written(const BackupSnapshot& snapshot);

 private:
  const OnListed on_listed_;
  std::string snapshot_;
  // Of that snapshot and the log after it.
  std::vector<std::string> unread_;
  std::uint64_t looks_ = 0;
};

}  // namespace quorate
