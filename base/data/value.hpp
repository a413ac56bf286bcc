// SQL values as exchanged between clients, log and engine.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace quorate {

// Raw bytes, distinct from text.
struct Blob {
  std::string bytes;
  bool operator==(const Blob&) const = default;
};

using Null = std::monostate;

// NULL, exact 64-bit integer, IEEE double (never NaN, for which SQL has NULL), UTF-8 text, BLOB.
using Value = std::variant<Null, std::int64_t, double, std::string, Blob>;
using Row = std::vector<Value>;

// A statement's parameters. `?` placeholders use `positional`; `:name`, `@name` and `$name` use
// `named`, whose names have no prefix character. A statement uses only one of the two.
struct Parameters {
  std::vector<Value> positional;
  std::vector<std::pair<std::string, Value>> named;
  bool operator==(const Parameters&) const = default;
};

// Returns the approximate memory size of a value.
inline std::size_t size_of(const Value& value) {
  if (const auto* text = std::get_if<std::string>(&value)) return sizeof(Value) + text->size();
  if (const auto* blob = std::get_if<Blob>(&value)) return sizeof(Value) + blob->bytes.size();
  return sizeof(Value);
}

// The same for all values and their names.
inline std::size_t parameter_bytes(const Parameters& parameters) {
  std::size_t bytes = 0;
  for (const Value& value : parameters.positional) bytes += size_of(value);
  for (const auto& [name, value] : parameters.named) bytes += name.size() + size_of(value);
  return bytes;
}

}  // namespace quorate
