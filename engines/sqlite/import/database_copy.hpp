// Makes, checks and places whole database files. Everything here may throw SQLite::Exception and
// std::filesystem::filesystem_error.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>

#include "core/storage/database_policy.hpp"
#include "core/storage/replicated_engine.hpp"

namespace quorate {

// Has `write` copy the database into the file that it is given, and makes that the durable
// `target`. Returns what `write` returns. Leaves no file after a failure. Errors: disk_full,
// io_error, and what `write` throws.
Result<Position> copy_database(const std::filesystem::path& source,
                               const std::filesystem::path& target,
                               const std::function<Position(const std::filesystem::path&)>& write);

// Turns a snapshot into a checked, durable file at `target`, with the node_id and
// role of `own`. If the file system supports hard links, both are the same file: the snapshot then
// changes too, but remains a snapshot until it is opened as a database. Can be repeated after an
// interruption at any point. Errors: corrupt (also for the other kind of database), io_error.
Result<void> check_snapshot_as(const std::filesystem::path& source,
                               const std::filesystem::path& target,
                               const std::optional<ClusterMeta>& own, const DatabasePolicy& policy);

// Removes everything that belongs to Quorate from a database, which nothing else may be using.
// Errors: corrupt.
Result<void> make_plain(const std::filesystem::path& file);

// Errors: io_error.
Result<void> sync_file(const std::filesystem::path& file);

// Renames a file and makes the new name durable. Errors: io_error.
Result<void> rename_durably(const std::filesystem::path& from, const std::filesystem::path& to);

}  // namespace quorate
