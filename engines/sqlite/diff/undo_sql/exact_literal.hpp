// Writes a value as SQL that every version of SQLite reads exactly, and that has nothing which a
// terminal or a shell would obey or change.
#pragma once

#include <string>
#include <string_view>

#include "base/data/value.hpp"
#include "engines/sqlite/diff/database_image.hpp"

namespace quorate::diff {

// Whether it is UTF-8 without controls, line breaks and marks of direction.
bool is_plain_text(std::string_view text);

// The encoding is that of the database in which the SQL runs.
void append_exact_literal(std::string& sql, const Value& value, StoredEncoding encoding);

}  // namespace quorate::diff
