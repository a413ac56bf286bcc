// Inspects a node's database file on the disk, for an operator who has to choose between copies.
// Changes nothing. Blocks, and reads the whole file.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "core/storage/replicated_engine.hpp"

namespace quorate {

struct InspectedDatabase {
  // nullopt if the database has never belonged to a cluster.
  std::optional<ClusterMeta> meta;
  ContentDigest content;
  // Its pages do not match their checksums, although SQLite finds no damage.
  bool has_changed_pages = false;
};

// Errors: corrupt (the file is damaged), io_error.
Result<InspectedDatabase> inspect_database(const std::filesystem::path& file);

// Returns the number of distinct rows of a table that exist in `other` but not in `file`. Errors:
// corrupt, io_error, sql_error.
Result<std::uint64_t> count_missing_rows(const std::filesystem::path& file,
                                         const std::filesystem::path& other,
                                         const std::string& table);

}  // namespace quorate
