// Finds out what the file at a node's --db is, and makes it a node's database.
//
// Everything here throws SQLite::Exception and ThrownError.
#pragma once

#include <filesystem>
#include <memory>

#include "core/storage/database_policy.hpp"
#include "engines/sqlite/pages/copy/page_copy.hpp"

namespace quorate {

// Returns null if the database has never belonged to a cluster. That one, a damaged one and one of
// a later release are left as they are.
std::unique_ptr<pages::PageCopy> open_replica(const std::filesystem::path& file,
                                              const DatabasePolicy& policy);

// The error for a database that has not passed server/door.
Error unconverted_database(const std::filesystem::path& file);

// Whether nothing in the database belongs to the user.
bool is_blank_database(const std::filesystem::path& file);

// Gives a database that has never belonged to a cluster its meta, durably. At index 0, an empty one
// gets the same pages on every node. A plain one must be empty, and gets them at any index.
Result<void> add_meta(const std::filesystem::path& file, const ClusterMeta& meta,
                      const DatabasePolicy& policy);

}  // namespace quorate
