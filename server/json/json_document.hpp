// Tells the texts of a JSON column that a response shows as JSON, not as a string.
#pragma once

#include <string_view>

#include "base/json/json_tree.hpp"

namespace quorate {

// Whether the text is valid JSON. The parser would take a NUL for the end, and skip a byte order
// mark.
inline bool is_json_document(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t\r\n");
  return first != std::string_view::npos &&
         std::string_view("{[\"tfn-0123456789").contains(text[first]) && !text.contains('\0') &&
         JsonTree::accept(text);
}

}  // namespace quorate
