// SQLite's values as Electric sends PostgreSQL's: as text, which the client parses by the name of
// the column's type.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/data/value_bytes.hpp"

namespace quorate {

struct ShapeType {
  // PostgreSQL's, such as "int4". A string literal.
  std::string_view name;
  // The column stores 1 and '1' as different values.
  bool is_untyped = false;
};

// A declared type that PostgreSQL knows means what it means there; others go by their affinity.
ShapeType shape_type_of(std::string_view declared);

// A column may hold a value of another type than its own. If the client would take it for another
// value, this returns the value, the reason and the cure, for an error message.
std::optional<std::string> misreading_of(const ShapeType& type, const ValueView& value);

// Appends a JSON string, or null. In a json column, a text that is no document becomes a string.
void append_shape_value(std::string& out, const ShapeType& type, const ValueView& value);

// Appends one part of a row's key, not as JSON. Different values of a column give different parts.
void append_key_part(std::string& out, const ShapeType& type, const ValueView& value);

}  // namespace quorate
