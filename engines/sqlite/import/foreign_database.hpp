// Checks database files that Quorate has not written, so that a file is known to work as a node's
// content before it replaces anything.
#pragma once

#include <filesystem>

#include "base/util/error.hpp"
#include "core/storage/database_policy.hpp"

namespace quorate {

// Implements EngineFiles::check_foreign(). A file that fails is left as it was. Throws
// SQLite::Exception.
Result<void> check_foreign(const std::filesystem::path& file);

// Implements EngineFiles::accept(). Nothing else may be using the file. Throws
// SQLite::Exception and std::filesystem::filesystem_error.
Result<void> accept_database(const std::filesystem::path& file, const DatabasePolicy& policy);

// Lets SQLite recover the file from the WAL or the hot journal beside it, which are gone
// afterwards. Does not throw.
Result<void> take_in_journal(const std::filesystem::path& file);

}  // namespace quorate
