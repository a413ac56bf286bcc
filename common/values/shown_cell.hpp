// Shows a user's value in a message.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/text/utf8.hpp"

namespace quorate {

// Returns its start, in quotes.
inline std::string shown_cell(std::string_view text) {
  constexpr std::size_t kShownBytes = 60;
  const std::string_view start = text.substr(0, utf8_prefix_length(text.substr(0, kShownBytes)));
  return "\"" + std::string(start) + (start.size() < text.size() ? "…\"" : "\"");
}

}  // namespace quorate
