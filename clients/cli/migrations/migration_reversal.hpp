// Finds a way down that has no marker, by what its statements do.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "base/sql/sql_lexer.hpp"

namespace quorate {

// Returns the offset of a comment that speaks of going back, and below which the SQL reverses what
// it did above. After a comment that begins with "down", any statement counts. After others, such
// as "To roll back:", only the removals and renames that follow it directly do.
std::optional<std::size_t> find_reversal(std::string_view sql, SqlDialect dialect);

}  // namespace quorate
