// Checks database files that Quorate has not written, so that a file is known to work as a node's
// content before it replaces anything.
#pragma once

#include <SQLiteCpp/Database.h>

#include <filesystem>

#include "core/error.hpp"

namespace quorate {

// Implements ReplicatedEngine::check_foreign(). Changes the settings of the connection. Throws
// SQLite::Exception.
Result<void> check_foreign(SQLite::Database& database);

// Implements ReplicatedEngine::accept(). Nothing else may be using the file. Throws
// SQLite::Exception and std::filesystem::filesystem_error.
Result<void> accept_database(const std::filesystem::path& file);

}  // namespace quorate
