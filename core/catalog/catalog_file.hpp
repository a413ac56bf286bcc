// Stores a node's catalog in one file with a checksum, which is replaced as a whole. Calls block.
#pragma once

#include <filesystem>
#include <optional>
#include <set>

#include "base/files/disk.hpp"
#include "core/catalog/catalog.hpp"

namespace quorate {

// A checkpoint of a node's databases: each one that is not in `lacking` is durable on this node at
// its DatabaseRecord::last, or later. The log is needed only after the catalog's position.
struct StoredCatalog {
  std::string cluster_id;
  // Of the log that it belongs to.
  Instance instance = 0;
  Catalog catalog = Catalog();
  // Databases that this node still has to fetch, or to check.
  std::set<DatabaseId> lacking = {};
};

// Returns nullopt if there is no such file. Errors: corrupt, io_error.
Result<std::optional<StoredCatalog>> read_catalog_file(Disk& disk,
                                                       const std::filesystem::path& file);
// Durable on return. After a crash, the file is the old one or the new one. Errors: disk_full,
// io_error.
Result<void> write_catalog_file(Disk& disk, const std::filesystem::path& file,
                                const StoredCatalog& stored);

}  // namespace quorate
