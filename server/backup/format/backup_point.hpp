// Finds the index of the log that a point in time stands for in a backup, and the databases that
// the cluster had there. Blocks.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "server/backup/format/backup_reader.hpp"

namespace quorate {

// The last moment before both, if they are given.
struct BackupMoment {
  std::optional<Index> index = {};
  std::optional<std::int64_t> time_ms = {};
  // How the user names a moment, for advice in errors.
  const char* option = "--to";

  bool includes(Index file_index, std::int64_t file_ms) const {
    return (!index || file_index <= *index) && (!time_ms || file_ms <= *time_ms);
  }
};

struct BackupPoint {
  Index index = 0;
  // The moment came after the last that was written, as far as the backup knows.
  bool is_after_end = false;
  // No entry that the backup gets later can belong to the moment.
  bool is_final = false;
};

// Errors: not_found (the backup does not cover the moment), and those of the reader.
Result<BackupPoint> find_point(BackupReader& reader, const BackupMoment& moment);

// Returns the snapshots of `main` and the manifests, as places where the log begins, by index.
std::vector<BackupManifest> starting_points(const BackupCatalog& files);

// Returns the manifests from which the log leads to this index, the latest first.
std::vector<BackupManifest> manifests_for(const BackupCatalog& files, Index index);

// Returns the catalog at an index that find_point() has found. Its positions are not exact, because
// only those files of the log are read that change it. Errors: not_found, and the reader's.
Result<Catalog> read_catalog_at(BackupReader& reader, Index index);

// Returns the database that had this name there. Errors: the same, and unknown_database.
Result<DatabaseRecord> find_database(BackupReader& reader, Index index, const std::string& name);

}  // namespace quorate
