// Converts between bytes and hexadecimal digits.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace quorate {

// Two lower-case digits for each byte.
std::string to_hex(std::string_view bytes);
// Returns nullopt unless the text has only pairs of digits, in either case.
std::optional<std::string> from_hex(std::string_view digits);

}  // namespace quorate
