#include "engines/sqlite/values/key_equality.hpp"

#include <cmath>
#include <optional>

#include "engines/sqlite/values/conversions.hpp"

namespace quorate {
namespace {

// Returns the integer that a number equals, if there is one.
template <typename AnyValue>
std::optional<std::int64_t> whole_key_part(const AnyValue& value) {
  if (const auto* const integer = std::get_if<std::int64_t>(&value)) return *integer;
  const auto* const real = std::get_if<double>(&value);
  if (real == nullptr || *real < -0x1p63 || *real >= 0x1p63 || std::trunc(*real) != *real)
    return std::nullopt;
  return static_cast<std::int64_t>(*real);
}

std::string_view before_trailing_spaces(std::string_view text) {
  return text.substr(0, text.find_last_not_of(' ') + 1);
}

// NOCASE compares no further than this.
std::string_view before_first_nul(std::string_view text) {
  return text.substr(0, text.find('\0'));
}

}  // namespace

Value compared_as(const Value& value, Affinity affinity) {
  if (affinity == Affinity::text) {
    if (const auto* const integer = std::get_if<std::int64_t>(&value))
      return std::to_string(*integer);
    if (const auto* const real = std::get_if<double>(&value)) return text_of_real(*real);
  } else if (affinity != Affinity::blob) {
    if (const auto* const text = std::get_if<std::string>(&value))
      return number_in_text(*text).value_or(value);
  }
  return value;
}

bool equals_key_part(const ValueView& stored, const Value& wanted, std::string_view collation) {
  if (const auto whole = whole_key_part(stored)) return whole == whole_key_part(wanted);
  const auto* const text = std::get_if<std::string_view>(&stored);
  const auto* const wanted_text = std::get_if<std::string>(&wanted);
  if (text == nullptr || wanted_text == nullptr)
    return !std::holds_alternative<Null>(stored) && to_value(stored) == wanted;
  if (collation == "NOCASE") {
    return text->size() == wanted_text->size() &&
           equal_ignoring_case(before_first_nul(*text), before_first_nul(*wanted_text));
  }
  if (collation == "RTRIM")
    return before_trailing_spaces(*text) == before_trailing_spaces(*wanted_text);
  return *text == *wanted_text;
}

void append_folded_key_part(std::string& out, const ValueView& value) {
  if (const auto whole = whole_key_part(value)) return value_bytes::put(out, *whole);
  const auto* const all = std::get_if<std::string_view>(&value);
  if (all == nullptr) return value_bytes::put(out, to_value(value));
  const std::string_view text = before_trailing_spaces(before_first_nul(*all));
  const bool may_be_number = text.find_first_not_of("0123456789+-.eE \t\n\v\f\r") == text.npos;
  const std::optional<Value> number = may_be_number ? number_in_text(text) : std::nullopt;
  if (!number) return value_bytes::put_text(out, to_lower(text));
  const auto whole = whole_key_part(*number);
  value_bytes::put(out, whole ? Value(*whole) : *number);
}

}  // namespace quorate
