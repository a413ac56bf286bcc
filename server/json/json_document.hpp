// Tells the texts of a JSON column that a response shows as JSON, not as a string.
#pragma once

#include <string_view>

#include "server/json/json_tree.hpp"

namespace quorate {

// Whether the text is a JSON object or array. The parser would take a NUL for the end.
inline bool is_json_document(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t\r\n");
  return first != std::string_view::npos && (text[first] == '{' || text[first] == '[') &&
         !text.contains('\0') && JsonTree::accept(text);
}

}  // namespace quorate
