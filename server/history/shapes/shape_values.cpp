#include "server/history/shapes/shape_values.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <utility>

#include "base/json/json_tree.hpp"
#include "base/json/json_writer.hpp"
#include "base/text/utf8.hpp"
#include "base/util/ascii.hpp"
#include "base/util/hex.hpp"
#include "base/util/quoting.hpp"
#include "common/values/shown_cell.hpp"

namespace quorate {
namespace {

// The first row whose text is in the declared type decides. From INT on, these are SQLite's rules:
// https://sqlite.org/datatype3.html#determination_of_column_affinity
constexpr std::array<std::pair<std::string_view, std::string_view>, 24> kTypeNames{{
    {"BIGINT", "int8"},         {"BIG INT", "int8"},       {"INT8", "int8"},
    {"INT64", "int8"},          {"SMALLINT", "int2"},      {"INT2", "int2"},
    {"INTERVAL", "text"},       {"POINT", "text"},         {"BOOL", "bool"},
    {"JSONB", "jsonb"},         {"JSON", "json"},          {"UUID", "uuid"},
    {"BYTEA", "bytea"},         {"DATETIME", "timestamp"}, {"TIMESTAMPTZ", "timestamptz"},
    {"TIMESTAMP", "timestamp"}, {"INT", "int4"},           {"CHAR", "text"},
    {"CLOB", "text"},           {"TEXT", "text"},          {"BLOB", "bytea"},
    {"REAL", "float8"},         {"FLOA", "float8"},        {"DOUB", "float8"},
}};

std::string bytea_text(std::string_view bytes) {
  return "\\x" + to_hex(bytes);
}

std::string real_text(double real) {
  if (std::isinf(real)) return real < 0 ? "-Infinity" : "Infinity";
  std::array<char, 32> text{};
  return {text.data(), std::to_chars(text.begin(), text.end(), real).ptr};
}

// Precondition: it is not NULL.
std::string plain_text(const ValueView& value) {
  if (const auto* integer = std::get_if<std::int64_t>(&value)) return std::to_string(*integer);
  if (const auto* real = std::get_if<double>(&value)) return real_text(*real);
  if (const auto* blob = std::get_if<BlobView>(&value)) return bytea_text(blob->bytes);
  return std::string(std::get<std::string_view>(value));
}

// The parser here skips a byte order mark and ends at a NUL, but JavaScript's throws on both.
bool is_json_for_clients(std::string_view text) {
  return !text.empty() && is_ascii(text.front()) && !text.contains('\0') && JsonTree::accept(text);
}

}  // namespace

ShapeType shape_type_of(std::string_view declared) {
  const std::string type = to_upper(declared);
  if (type.empty() || type == "ANY") return {.name = "text", .is_untyped = true};
  for (const auto& [part, name] : kTypeNames) {
    if (type.contains(part)) return {.name = name, .is_untyped = type.contains("BLOB")};
  }
  if (type == "DATE") return {.name = "date"};
  if (type == "TIME") return {.name = "time"};
  return {.name = type.starts_with("NUMERIC") || type.starts_with("DECIMAL") ? "numeric" : "text"};
}

std::optional<std::string> misreading_of(const ShapeType& type, const ValueView& value) {
  constexpr std::int64_t kLastExact = std::int64_t{1} << 53;
  constexpr std::array<std::string_view, 6> kBooleans{"0", "1", "f", "t", "false", "true"};
  if (std::holds_alternative<Null>(value)) return std::nullopt;
  const auto* const integer = std::get_if<std::int64_t>(&value);
  const bool is_small = type.name == "int4" || type.name == "int2";
  if (integer != nullptr && (*integer < -kLastExact || *integer > kLastExact) &&
      (is_small || type.name.starts_with("json")))
    return std::to_string(*integer) + ", which the client would round. Declare it BIGINT";
  bool fits = true;
  if (type.name == "int8") fits = integer != nullptr;
  if (is_small || type.name == "float8")
    fits = integer != nullptr || std::holds_alternative<double>(value);
  if (type.name == "bool") fits = std::ranges::count(kBooleans, plain_text(value)) != 0;
  if (fits) return std::nullopt;
  return shown_cell(plain_text(value)) + ", which the client cannot read as " +
         std::string(type.name) + ". Correct that row";
}

void append_shape_value(std::string& out, const ShapeType& type, const ValueView& value) {
  const auto* const integer = std::get_if<std::int64_t>(&value);
  if (std::holds_alternative<Null>(value)) {
    out += "null";
    return;
  }
  if (type.name == "bool" && integer != nullptr && (*integer == 0 || *integer == 1))
    return append_json_string(out, *integer == 1 ? "true" : "false");
  const std::string text = plain_text(value);
  if (!type.name.starts_with("json") || is_json_for_clients(text))
    return append_json_string(out, text);
  std::string document;
  append_json_string(document, text);
  append_json_string(out, document);
}

void append_key_part(std::string& out, const ShapeType& type, const ValueView& value) {
  if (std::holds_alternative<Null>(value)) {
    out += '_';
    return;
  }
  const auto* const text = std::get_if<std::string_view>(&value);
  const bool is_garbled = text != nullptr && !is_utf8(*text);
  std::string part;
  for (const char c : is_garbled ? bytea_text(*text) : plain_text(value))
    part.append(c == '/' ? 2 : 1, c);
  append_quoted(out, part, '"');
  // A value whose text could also be that of another one says what it is.
  if (is_garbled) {
    out += "::bytes";
  } else if (std::holds_alternative<BlobView>(value)) {
    if (type.name != "bytea") out += "::bytea";
  } else if (text != nullptr) {
    if (type.name == "bytea") out += "::text";
  } else if (type.is_untyped) {
    out += "::numeric";
  }
}

}  // namespace quorate
