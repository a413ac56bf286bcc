#include "common/values/stored_number.hpp"

#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>

#include "base/json/json_writer.hpp"
#include "base/util/ascii.hpp"
#include "base/util/whole_number.hpp"
#include "engines/sqlite/values/conversions.hpp"

namespace quorate {
namespace {

// Spares most texts and dates the question to SQLite.
bool may_be_number(std::string_view text) {
  const std::size_t minus = text.find('-', 1);
  return text.find_first_not_of("0123456789+-.eE \t\n\v\f\r") == std::string_view::npos &&
         (minus == std::string_view::npos || !is_digit(text[minus - 1]));
}

}  // namespace

std::string rounded_number(const SpelledNumber& number, ColumnKind kind) {
  const std::string& plain = number.plain;
  const bool is_exact_type = kind == ColumnKind::integer || kind == ColumnKind::decimal;
  if (is_exact_type && number.is_integer && whole_number<std::int64_t>(plain)) return {};
  const double real = kind == ColumnKind::single_precision ? std::strtof(plain.c_str(), nullptr)
                                                           : std::strtod(plain.c_str(), nullptr);
  if (std::isinf(real)) return "an infinity";
  const std::size_t point = std::min(plain.find('.'), plain.size());
  if (plain.contains('e') || plain.find_first_not_of('0', point + 1) != std::string::npos)
    return is_exact_type && !survives_as_double(plain) ? fmt::format("{}", real) : "";
  const std::size_t first = std::min(plain.find_first_not_of("-0"), point - 1);
  const bool is_kept = fmt::format("{:.0f}", std::abs(real)) == plain.substr(first, point - first);
  return is_kept ? "" : fmt::format("{:.0f}", real);
}

std::string changed_by_affinity(std::string_view text) {
  if (is_short_integer(text) || !may_be_number(text)) return {};
  const std::optional<Value> number = number_in_text(text);
  if (!number) return {};
  const auto* const real = std::get_if<double>(&*number);
  if (real != nullptr && std::isinf(*real)) return "an infinity";
  std::string stored;
  if (real != nullptr && *real == std::trunc(*real) && std::abs(*real) < 0x1p63)
    stored = std::to_string(static_cast<std::int64_t>(*real));
  else if (real == nullptr || text_of_real(*real) != text)
    append_json_value(stored, *number, IntegerStyle::number);
  return stored == text ? "" : stored;
}

}  // namespace quorate
