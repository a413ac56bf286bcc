// JSON as a tree (nlohmann_json), for administration, where clarity matters more than speed.
// Request bodies and query results use json_reader and json_writer instead.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>

namespace quorate {

// Keeps object members in insertion order.
using JsonTree = nlohmann::ordered_json;

// Formats the JSON on a single line. Bytes that are not valid UTF-8 become U+FFFD.
inline std::string to_text(const JsonTree& json) {
  return json.dump(-1, ' ', false, JsonTree::error_handler_t::replace);
}

// These never fail. A field that is missing or of another type counts as null, "" or `otherwise`.
inline const JsonTree& json_field(const JsonTree& object, const char* name) {
  static const JsonTree missing;
  const auto found = object.find(name);
  return found == object.end() ? missing : *found;
}
inline std::string json_text(const JsonTree& object, const char* name) {
  const JsonTree& field = json_field(object, name);
  return field.is_string() ? field.get<std::string>() : "";
}
inline std::int64_t json_number(const JsonTree& object, const char* name,
                                std::int64_t otherwise = 0) {
  const JsonTree& field = json_field(object, name);
  return field.is_number_integer() ? field.get<std::int64_t>() : otherwise;
}
// Returns nullopt unless it is a whole number without a sign.
inline std::optional<std::uint64_t> json_count(const JsonTree& object, const char* name) {
  const JsonTree& field = json_field(object, name);
  return field.is_number_unsigned() ? std::optional(field.get<std::uint64_t>()) : std::nullopt;
}

}  // namespace quorate
