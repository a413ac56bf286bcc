// Tells whether a stored value is the one that a key names, as `column = ?` would, outside a
// database. Thread-safe. Throws std::bad_alloc if SQLite has no memory.
#pragma once

#include <string>
#include <string_view>

#include "base/data/value_bytes.hpp"
#include "engines/sqlite/values/affinity.hpp"

namespace quorate {

// Returns what the value is compared as, with a column of this affinity.
Value compared_as(const Value& value, Affinity affinity);

// `wanted` is the result of compared_as(). The collation is "BINARY", "NOCASE" or "RTRIM".
bool equals_key_part(const ValueView& stored, const Value& wanted, std::string_view collation);

// Appends the same bytes for values that are equal under any affinity and any of these collations.
void append_folded_key_part(std::string& out, const ValueView& value);

}  // namespace quorate
