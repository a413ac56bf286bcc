// UTF-8 as defined by RFC 3629: no surrogates, no overlong forms, nothing above U+10FFFF.
#pragma once

#include <cstddef>
#include <string_view>

namespace quorate {

// Returns the length of the well-formed sequence at the start of `text`, or 0 if there is none.
std::size_t utf8_sequence_length(std::string_view text);

// Returns the length of the longest start of `text` that is valid UTF-8.
std::size_t utf8_prefix_length(std::string_view text);

// Returns true if the text is valid UTF-8.
bool is_utf8(std::string_view text);

}  // namespace quorate
