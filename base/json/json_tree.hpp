// JSON as a tree (nlohmann_json), for administration, where clarity matters more than speed.
// Request bodies and query results use json_reader and json_writer instead.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

namespace quorate {

// Keeps object members in insertion order.
using JsonTree = nlohmann::ordered_json;

// Formats the JSON on a single line. Bytes that are not valid UTF-8 become U+FFFD.
inline std::string to_text(const JsonTree& json) {
  return json.dump(-1, ' ', false, JsonTree::error_handler_t::replace);
}

}  // namespace quorate
