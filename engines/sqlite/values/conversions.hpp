// Converts between text and numbers exactly as SQLite does, for comparisons outside a database.
// Thread-safe. Throws std::bad_alloc if SQLite has no memory.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/data/value.hpp"

namespace quorate {

// Returns the integer or real that numeric affinity makes of the text; nullopt if it stays text.
std::optional<Value> number_in_text(std::string_view text);

// Returns CAST(real AS TEXT).
std::string text_of_real(double real);

}  // namespace quorate
