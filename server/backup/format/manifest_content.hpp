// What a manifest holds: the catalog of the databases besides `main`, and a snapshot for each that
// is not empty. An idle database's snapshot is shared by all manifests since it last changed.
#pragma once

#include <map>
#include <string>

#include "core/catalog/catalog.hpp"
#include "server/backup/format/backup_catalog.hpp"

namespace quorate {

using SnapshotsByDatabase = std::map<DatabaseId, BackupSnapshot>;

// Returns the catalog's records, and one for `main`.
std::map<DatabaseId, DatabaseRecord> all_databases(const Catalog& catalog);

struct ManifestContent {
  // Its position is between BackupManifest::log_after and BackupManifest::index.
  Catalog catalog = Catalog();
  // Each is at DatabaseRecord::last or later, up to BackupManifest::index. A database that is
  // deleted by that index may have none. In a partial manifest, some have no parts.
  SnapshotsByDatabase snapshots = {};
};

std::string encode(const ManifestContent& content);

// Blocks. Errors: those of read_file().
Result<ManifestContent> read_manifest(BackupStore& store, const BackupCatalog& files,
                                      const BackupManifest& manifest);

}  // namespace quorate
