// Opens and creates the files of a plain database (pages/layout/header_stamp.hpp).
//
// Everything here throws SQLite::Exception and ThrownError.
#pragma once

#include <filesystem>
#include <memory>
#include <optional>

#include "engines/sqlite/pages/copy/page_copy.hpp"

namespace quorate {

// Returns null if the database has not been created yet. If the file has content but no stamp, see
// PageCopy::open_unstamped(). It then fails with SQLITE_CORRUPT unless the file is sound and was
// closed in order.
std::unique_ptr<pages::PageCopy> open_plain_database(const std::filesystem::path& file);

// Replaces the files with an empty database that has this meta, durably, with three fsyncs. If it
// is interrupted, the database has not been created.
Result<void> create_plain_database(const std::filesystem::path& file, const ClusterMeta& meta);

// Makes the file durable if its creation may have ended before the last fsync. Commits sync only
// the write-ahead log, which SQLite discards if it finds the file empty. Errors: io_error,
// disk_full.
Result<void> finish_plain_creation(const std::filesystem::path& file);

// Returns the row of a closed plain database, or nullopt if the file and its state are not one.
std::optional<pages::OwnRow> find_plain_row(const std::filesystem::path& file);

}  // namespace quorate
