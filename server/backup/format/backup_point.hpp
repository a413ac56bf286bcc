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

// Returns whether the entry came after the moment. Only those that change a database or the catalog
// have a time. Error: corrupt.
Result<bool> is_later(const Entry& entry, const BackupMoment& moment);

// Where the log that follows a snapshot ends, and how far a restore has followed it.
struct LogReach {
  Index end = 0;
  std::int64_t end_ms = 0;
  Index restored = 0;
};
// Returns whether the moment is a time after the backup's end. Error: not_found, if it is an index
// after that end, or lies in a gap.
Result<bool> check_reach(const BackupCatalog& files, const BackupMoment& moment,
                         const LogReach& reach);

// Returns the digest of `main` at this index, if the name of a file of the log tells it.
std::optional<Digest> digest_at(const BackupCatalog& files, Index index);

struct BackupPoint {
  Index index = 0;
  // The moment came after the last that was written, as far as the backup knows.
  bool is_after_end = false;
  // No entry that the backup gets later can belong to the moment.
  bool is_final = false;
};

// Finds the point for restoring `main` alone, or any database. Errors: not_found (the backup does
// not cover the moment), and those of the reader.
Result<BackupPoint> find_point(BackupReader& reader, const BackupMoment& moment, bool is_for_main);

// Returns the manifests from which the log leads to this index, the latest first.
std::vector<BackupManifest> manifests_for(const BackupCatalog& files, Index index);

// Returns the catalog at an index that find_point() has found for any database. Its positions are
// not exact, because only those files of the log are read that change it. Errors: the reader's.
Result<Catalog> read_catalog_at(BackupReader& reader, Index index);

}  // namespace quorate
