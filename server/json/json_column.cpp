#include "server/json/json_column.hpp"

#include "base/json/base64.hpp"
#include "base/json/json_writer.hpp"
#include "base/util/ascii.hpp"
#include "engines/sqlite/values/conversions.hpp"
#include "server/json/json_document.hpp"
#include "server/json/parameters_json.hpp"

namespace quorate {
namespace {

// Whether a JSON column stores this as an SQL value, and not as its JSON text. PostgreSQL parses a
// string itself. SQLite keeps it, unless that would come back as something else.
bool is_stored_bare(JsonValue& value, SqlDialect dialect) {
  const bool is_sqlite = dialect == SqlDialect::sqlite;
  if (const auto* const text = value.as<std::string>())
    return !is_sqlite || (!is_json_document(*text) && !number_in_text(*text));
  // As everywhere else, this means bytes.
  if (auto* const object = value.as<JsonValue::Object>()) {
    if (!is_sqlite || object->size() != 1 || object->front().name != "base64") return false;
    const auto* const encoded = object->front().value.as<std::string>();
    return encoded != nullptr && decode_base64(*encoded).has_value();
  }
  return value.as<bool>() == nullptr && value.as<JsonValue::Array>() == nullptr;
}

}  // namespace

bool is_json_column_type(std::string_view declared) {
  return equal_ignoring_case(declared, "json") || equal_ignoring_case(declared, "jsonb");
}

Result<Value> decode_for_column(const JsonPointer& place, JsonValue& value,
                                ColumnConversion& column) {
  const bool is_json = is_json_column_type(column.type());
  if (is_json ? !is_stored_bare(value, column.dialect())
              : column.kind() == ColumnKind::text && value.as<bool>() != nullptr) {
    std::string text;
    append_json(text, value);
    return Value(std::move(text));
  }
  const JsonNumber* const number = value.as<JsonNumber>();
  const bool needs_digits =
      number != nullptr && (is_numeric(column.kind()) || column.kind() == ColumnKind::text);
  Result<Value> decoded = needs_digits ? Value() : decode_value(place, value);
  if (!decoded || is_json) return decoded;
  decoded =
      needs_digits ? column.from_digits(number->text) : column.from_value(std::move(*decoded));
  if (!decoded) decoded.error().message.insert(0, place.text() + ": ");
  return decoded;
}

void learn_spelling(JsonValue& value, ColumnConversion& column) {
  if (const auto* const text = value.as<std::string>()) std::ignore = column.from_text(*text);
}

}  // namespace quorate
