// Removes the files of a timeline that no restore needs any more. Blocks. Errors: the store's.
#pragma once

#include <chrono>
#include <cstdint>

#include "server/backup/format/backup_catalog.hpp"

namespace quorate {

std::vector<std::string> paths_of_parts(const BackupCatalog& files, const BackupSnapshot& snapshot);
// `paths` is the store's sorted listing of the subdirectory `databases`.
bool has_all_parts(const BackupCatalog& files, const BackupSnapshot& snapshot,
                   const std::vector<std::string>& paths);

// Returns those of the paths in kDatabasesDirectory that no manifest needs.
Result<std::vector<std::string>> find_expired_parts(BackupStore& store, const BackupCatalog& files,
                                                    std::vector<std::string> paths);

// Removes the files of a snapshot, and leaves the catalog as it is.
Result<void> remove_snapshot(BackupStore& store, const BackupCatalog& catalog,
                             const BackupSnapshot& snapshot);

// Keeps the latest snapshot that is older than `keep`, so that every moment since then can be
// restored. What it removes from the store, it removes from the catalog too.
Result<void> remove_expired_files(BackupStore& store, BackupCatalog& catalog,
                                  std::chrono::milliseconds keep, std::int64_t now_ms);

}  // namespace quorate
