// Carries kApplicationsSqlite in a database file, so that forks, exports and imports keep it. The
// next write of any SQLite removes it.
//
// No connection of this process may have the file open.
#pragma once

#include <filesystem>

#include "base/util/error.hpp"

namespace quorate {

// Returns false if the file cannot be read.
bool is_applications(const std::filesystem::path& file);

// These two change only the header. Errors: io_error, disk_full.
Result<void> mark_as_applications(const std::filesystem::path& file);
// Precondition: the file has no WAL.
Result<void> leave_write_ahead_log(const std::filesystem::path& file);

}  // namespace quorate
