#include "server/rows/url_value.hpp"

#include <cmath>
#include <string>

#include "base/util/whole_number.hpp"
#include "engines/sqlite/values/affinity.hpp"
#include "engines/sqlite/values/conversions.hpp"

namespace quorate {
namespace {

std::optional<Value> number_in_url(std::string_view text) {
  const std::string_view digits = text.substr(text.starts_with('-') ? 1 : 0);
  const bool has_leading_zero =
      digits.starts_with('0') && digits.find_first_of("0123456789", 1) == 1;
  if (has_leading_zero || digits.starts_with('+') ||
      digits.find_first_not_of("0123456789.eE+-") != std::string_view::npos)
    return std::nullopt;
  std::optional<Value> number = number_in_text(text);
  const double* const real = number ? std::get_if<double>(&*number) : nullptr;
  if (real != nullptr && !std::isfinite(*real)) return std::nullopt;
  return number;
}

}  // namespace

std::optional<std::int64_t> canonical_integer(std::string_view text) {
  const std::optional<std::int64_t> integer = whole_number<std::int64_t>(text);
  return integer && std::to_string(*integer) == text ? integer : std::nullopt;
}

bool is_number_in_url(std::string_view text) {
  return canonical_integer(text) || number_in_url(text);
}

Value value_in_url(std::string_view text, std::string_view type) {
  if (const std::optional<std::int64_t> integer = canonical_integer(text)) return *integer;
  // ANY converts only outside of STRICT tables, and then to the same number.
  const bool converts = affinity_of(type, true) != Affinity::blob;
  return (converts ? std::nullopt : number_in_url(text)).value_or(std::string(text));
}

}  // namespace quorate
