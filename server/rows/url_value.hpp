// The rule by which a text in a URL becomes a value, in filters and keys alike. It is a number if
// it is written like one, and text otherwise. A column of text sees it as it is written.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "base/data/value.hpp"

namespace quorate {

// Returns the integer if `text` is exactly how it would be written, otherwise nullopt.
std::optional<std::int64_t> canonical_integer(std::string_view text);

// True for finite decimal numbers such as 42, -9.90, .5 and 1e3. False with a plus sign, blanks or
// leading zeros, which belong to phone numbers and postal codes.
bool is_number_in_url(std::string_view text);

// Returns the value to compare with a column of this declared type. A number stays text where the
// database converts it by itself, so that it keeps every digit.
Value value_in_url(std::string_view text, std::string_view type);

}  // namespace quorate
