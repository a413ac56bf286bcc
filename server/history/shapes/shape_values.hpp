// SQLite's values as Electric sends PostgreSQL's: as text, which the client parses by the name of
// the column's type.
#pragma once

#include <string>
#include <string_view>

#include "core/data/value_bytes.hpp"

namespace quorate {

struct ShapeType {
  // PostgreSQL's, such as "int4". A string literal.
  std::string_view name;
  // The column stores 1 and '1' as different values.
  bool is_untyped = false;
};

// A declared type that PostgreSQL knows means what it means there; others go by their affinity.
ShapeType shape_type_of(std::string_view declared);

// Appends a JSON string, or null. A column may hold a value of another type than its own. Where the
// client's parser would throw on it, it becomes null for int8, and a JSON string for json.
void append_shape_value(std::string& out, const ShapeType& type, const ValueView& value);

// Appends one part of a row's key, not as JSON. Different values of a column give different parts.
void append_key_part(std::string& out, const ShapeType& type, const ValueView& value);

}  // namespace quorate
