// Finds out whether the database would store another number than the user has written.
#pragma once

#include <string>
#include <string_view>

#include "common/values/column_kind.hpp"
#include "common/values/spelled_number.hpp"

namespace quorate {

// Both return that other number, or nothing.

// For a numeric column. A float or a double may round a fraction, but not a whole number.
std::string rounded_number(const SpelledNumber& number, ColumnKind kind);
// For a text to which SQLite applies numeric affinity: 01067 becomes 1067.
std::string changed_by_affinity(std::string_view text);

}  // namespace quorate
