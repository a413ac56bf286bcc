// Removes the files of a timeline that no restore needs any more. ManifestKeeper removes the
// snapshots of further databases. Blocks. Errors: those of BackupStore::remove().
#pragma once

#include <chrono>
#include <cstdint>

#include "server/backup/format/backup_catalog.hpp"

namespace quorate {

// Removes the files of a snapshot of `main`, and leaves the catalog as it is.
Result<void> remove_snapshot(BackupStore& store, const BackupCatalog& catalog,
                             const BackupSnapshot& snapshot);

// Keeps the latest snapshot that is older than `keep`, so that every moment since then can be
// restored. What it removes from the store, it removes from the catalog too.
Result<void> remove_expired_files(BackupStore& store, BackupCatalog& catalog,
                                  std::chrono::milliseconds keep, std::int64_t now_ms);

}  // namespace quorate
