#include "common/csv/column_guard.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdlib>

#include "common/csv/csv_number.hpp"
#include "common/json/json_writer.hpp"
#include "core/util/ascii.hpp"
#include "core/util/quoting.hpp"
#include "engines/sqlite/values/affinity.hpp"
#include "engines/sqlite/values/conversions.hpp"

namespace quorate {
namespace {

// A float and a double keep every integer of so many digits.
constexpr std::size_t kSingleIntegerDigits = 7;
constexpr std::size_t kDoubleIntegerDigits = 15;

std::string all_digits_of(double integer) {
  std::array<char, 320> digits{};
  return {digits.data(),
          std::to_chars(digits.begin(), digits.end(), integer, std::chars_format::fixed, 0).ptr};
}

// Spares most texts and dates the question to SQLite.
bool may_be_number(std::string_view text) {
  const std::size_t minus = text.find('-', 1);
  return text.find_first_not_of("0123456789+-.eE \t\n\v\f\r") == std::string_view::npos &&
         (minus == std::string_view::npos || !is_digit(text[minus - 1]));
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

std::string rounded_integer(std::string_view text, bool has_integers, bool is_single) {
  if (text.size() <= (is_single ? kSingleIntegerDigits : kDoubleIntegerDigits)) return {};
  // So many digits are an integer with one decimal mark at most.
  std::optional<CsvNumber> number = read_csv_number(trim_blanks(text), '.');
  if (!number) number = read_csv_number(trim_blanks(text), ',');
  if (!number || (!number->is_integer && number->is_exact)) return {};
  std::string_view digits = number->plain;
  const std::size_t point = digits.find('.');
  if (digits.contains('e') || (point != std::string_view::npos &&
                               digits.find_first_not_of('0', point + 1) != std::string_view::npos))
    return {};
  std::int64_t integer = 0;
  if (has_integers && number->is_integer &&
      std::from_chars(digits.data(), digits.data() + digits.size(), integer).ec == std::errc())
    return {};
  digits = digits.substr(0, point);
  const std::string sign = digits.starts_with('-') ? "-" : "";
  digits.remove_prefix(std::min(digits.find_first_not_of("-0"), digits.size() - 1));
  const std::string given(digits);
  const double real =
      is_single ? std::strtof(given.c_str(), nullptr) : std::strtod(given.c_str(), nullptr);
  const std::string stored = all_digits_of(real);
  return stored == given ? "" : sign + stored;
}

}  // namespace

bool is_numeric_type(std::string_view declared) {
  const std::string type = to_upper(declared);
  const auto has = [&type](std::string_view part) { return type.contains(part); };
  constexpr std::array kNumeric{"INT", "REAL", "FLOA", "DOUB", "NUM", "DEC"};
  constexpr std::array kOthers{"POINT", "INTERVAL", "RANGE", "ENUM", "BLOB", "[", "TEXT", "CHAR"};
  return std::ranges::any_of(kNumeric, has) && std::ranges::none_of(kOthers, has);
}

ColumnGuard::ColumnGuard(const CsvColumn& column, const CsvLayout& layout, SqlDialect dialect,
                         const CsvOptions& options)
    : subject_(quoted_name(column.name) + ", which is " + column.type),
      option_(options.spelled("conversions", "accept")) {
  if (!options.keeps_text && !options.accepts_conversions)
    risk_ = risk_of(column.type, dialect, layout.is_new_table);
}

ColumnGuard::Risk ColumnGuard::risk_of(std::string_view declared, SqlDialect dialect,
                                       bool is_new_table) {
  // A description does not say whether its table is STRICT, but ANY is meant for those.
  const Affinity affinity = affinity_of(declared, true);
  const std::string type = to_upper(declared);
  if (affinity == Affinity::real && is_numeric_type(type)) {
    const bool is_single = dialect == SqlDialect::postgres && !is_new_table && type == "REAL";
    return is_single ? Risk::single_precision : Risk::double_precision;
  }
  if (dialect != SqlDialect::sqlite || affinity == Affinity::text || affinity == Affinity::blob)
    return Risk::none;
  const bool is_for_numbers =
      is_numeric_type(type) || type.starts_with("BOOL") || type.contains("MONEY");
  return is_for_numbers ? Risk::long_integer : Risk::text;
}

std::string ColumnGuard::changed(std::string_view text) const {
  if (risk_ == Risk::text) return changed_by_affinity(text);
  return rounded_integer(text, risk_ == Risk::long_integer, risk_ == Risk::single_precision);
}

std::string ColumnGuard::explain(std::string_view text, const std::string& stored) const {
  return shown_cell(text) + " would become " + stored + " in the column " + subject_ +
         ". A TEXT column keeps it. To store the number, use " + option_ + ".";
}

Result<void> ColumnGuard::check(std::uint64_t line, std::string_view text) const {
  if (risk_ == Risk::none) return {};
  const std::string stored = changed(text);
  if (stored.empty()) return {};
  return csv_line_error(line, ": " + explain(text, stored));
}

Result<void> ColumnGuard::check(const Value& value) const {
  if (risk_ == Risk::none) return {};
  std::string digits;
  std::string_view text;
  if (const auto* const given = std::get_if<std::string>(&value)) text = *given;
  if (const auto* const integer = std::get_if<std::int64_t>(&value);
      integer != nullptr && (risk_ == Risk::double_precision || risk_ == Risk::single_precision))
    text = digits = std::to_string(*integer);
  const std::string stored = changed(text);
  // Digits with thousands separators stay text here.
  if (stored.empty() || !number_in_text(text)) return {};
  return fail(ErrorCode::malformed_request, explain(text, stored));
}

}  // namespace quorate
