// Quorate stores text in UTF-8, and SQLite cannot change the encoding of a database that exists.
#pragma once

#include <filesystem>

#include "base/util/error.hpp"

namespace quorate {

// If the file stores its text in UTF-16, replaces its content with the same schema, rows and row
// ids in UTF-8. Nothing else may be using it. Error: corrupt. Throws SQLite::Exception.
Result<void> convert_to_utf8(const std::filesystem::path& file);

}  // namespace quorate
