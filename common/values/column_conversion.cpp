#include "common/values/column_conversion.hpp"

#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <utility>

#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "base/util/whole_number.hpp"
#include "common/values/primary_key.hpp"
#include "common/values/shown_cell.hpp"
#include "common/values/stored_number.hpp"
#include "engines/sqlite/values/conversions.hpp"

namespace quorate {
namespace {

// A Julian day or a Unix time is not so small, but the serial number of a spreadsheet is.
constexpr double kSmallestTimeNumber = 1e6;

TextValue as_text(std::string_view text) {
  return {.kind = TextValue::Kind::text, .text = text};
}

// Returns "1", "0" or nothing. Both databases take these as text.
std::string_view truth_digit(std::string_view text, ColumnKind kind) {
  constexpr std::array kWords{"true", "false", "1", "0", "yes", "no", "t", "f", "y", "n"};
  for (std::size_t i = 0; i < (kind == ColumnKind::boolean ? kWords.size() : 2); ++i) {
    if (equal_ignoring_case(text, kWords[i])) return i % 2 == 0 ? "1" : "0";
  }
  return {};
}

// Returns 2024-01-31 for 20240131. As a Unix time, that would be in August 1970.
std::optional<std::string> read_compact_date(std::string_view text) {
  if (text.size() != 8 || !(text.starts_with("19") || text.starts_with("20"))) return std::nullopt;
  return read_spelled_date(std::string(text).insert(6, "-").insert(4, "-"), DateOrder::day_first);
}

template <typename Number>
Number parse_checked(std::string_view text) {
  Number number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

Result<Value> copied(const Result<TextValue>& converted) {
  return converted ? Result<Value>(to_value(*converted)) : fail(converted);
}

}  // namespace

Value to_value(const TextValue& value) {
  switch (value.kind) {
    case TextValue::Kind::text: return std::string(value.text);
    case TextValue::Kind::blob: return Blob{std::string(value.text)};
    case TextValue::Kind::integer: return parse_checked<std::int64_t>(value.text);
    case TextValue::Kind::real: return parse_checked<double>(value.text);
    case TextValue::Kind::null: break;
  }
  return Null{};
}

ColumnConversion::ColumnConversion(std::string name, std::string type, ConversionOptions options,
                                   bool is_key)
    : name_(std::move(name)),
      type_(std::move(type)),
      options_(std::move(options)),
      kind_(column_kind(type_, options_.dialect)),
      is_key_(is_key),
      spelling_{.presumes_point = kind_ != ColumnKind::integer} {}

Result<TextValue> ColumnConversion::from_text(std::string_view text) {
  is_undecided_ = false;
  if (kind_ == ColumnKind::any || kind_ == ColumnKind::text) return as_text(text);
  if (kind_ == ColumnKind::unknown) return check_affinity(text);
  if (is_numeric(kind_) && kind_ != ColumnKind::single_precision && is_short_integer(text))
    return as_text(text);
  const std::string_view trimmed = trim_blanks(text);
  if (trimmed.empty()) return from_null();
  if (kind_ == ColumnKind::date) return to_date(text);
  if (const std::string_view digit = truth_digit(trimmed, kind_); !digit.empty())
    return as_text(digit);
  if (kind_ != ColumnKind::boolean) return to_number(text);
  return refuse(text, " is neither true nor false, as " + subject() + " requires.");
}

Result<Value> ColumnConversion::from_value(Value value) {
  is_undecided_ = false;
  if (std::holds_alternative<Null>(value)) return copied(from_null());
  if (kind_ == ColumnKind::any || kind_ == ColumnKind::text) return value;
  if (const auto* const text = std::get_if<std::string>(&value)) return copied(from_text(*text));
  if (kind_ == ColumnKind::unknown || options_.accepts_all) return value;
  if (std::holds_alternative<Blob>(value))
    return fail(refuse("a BLOB", " does not fit " + subject() + "."));
  const auto* const real = std::get_if<double>(&value);
  const bool takes_any = real != nullptr ? is_numeric(kind_) && kind_ != ColumnKind::integer
                                         : kind_ == ColumnKind::integer;
  if (takes_any) return value;
  const Result<Value> fits = from_digits(
      real != nullptr ? fmt::format("{}", *real) : std::to_string(std::get<std::int64_t>(value)));
  if (fits && kind_ == ColumnKind::date && real == nullptr) {
    const std::string digits = std::to_string(std::get<std::int64_t>(value));
    if (const std::optional<std::string> date = read_compact_date(digits))
      return fail(refuse(digits, " may be a date or a Unix time. Write it as " + *date + "."));
  }
  // PostgreSQL takes 2.0 for no integer.
  return fits && (real == nullptr || kind_ == ColumnKind::date) ? value : fits;
}

Result<Value> ColumnConversion::from_digits(std::string_view digits) {
  is_undecided_ = false;
  std::optional<SpelledNumber> number = read_spelled_number(digits, '.');
  if (!number || !is_numeric(kind_)) return copied(from_text(digits));
  return copied(fit_number(digits, std::move(*number)));
}

Result<TextValue> ColumnConversion::from_null() const {
  if (is_key_ && !options_.accepts_all) return fail(missing_key(name_));
  return TextValue{};
}

Result<std::optional<SpelledNumber>> ColumnConversion::read_number(std::string_view text) {
  std::expected<SpelledNumber, Misspelling> number = spelling_.read_number(text);
  if (number) return std::move(*number);
  if (number.error() == Misspelling::unreadable) return std::nullopt;
  return misspelled(text, number.error());
}

Result<TextValue> ColumnConversion::to_number(std::string_view text) {
  const std::string_view trimmed = trim_blanks(text);
  if (is_spelled_infinity(trimmed) && kind_ != ColumnKind::integer)
    return TextValue{.kind = TextValue::Kind::real, .text = trimmed};
  Result<std::optional<SpelledNumber>> number = read_number(trimmed);
  if (!number && options_.accepts_all && !is_undecided_) return as_text(text);
  if (!number) return fail(number);
  if (*number) return fit_number(text, std::move(**number));
  if (options_.dialect == SqlDialect::postgres && trimmed == "NaN") return as_text(trimmed);
  return refuse(text, " is not a number, as " + subject() + " requires.");
}

Result<TextValue> ColumnConversion::fit_number(std::string_view text, SpelledNumber number) {
  const bool is_sqlite = options_.dialect == SqlDialect::sqlite;
  const bool keeps_all_digits = !is_sqlite && kind_ == ColumnKind::decimal;
  if (!options_.accepts_all && !keeps_all_digits) {
    if (const std::string stored = rounded_number(number, kind_); !stored.empty())
      return refuse(text, " would become " + stored + " in " + subject() + ".");
  }
  converted_ = std::move(number.plain);
  if (kind_ == ColumnKind::integer &&
      !(number.is_integer && whole_number<std::int64_t>(converted_))) {
    const auto real = parse_checked<double>(converted_);
    if (real == std::trunc(real) && std::abs(real) < 0x1p63 && !options_.accepts_all)
      return as_text(converted_ = std::to_string(static_cast<std::int64_t>(real)));
    if (!options_.accepts_all)
      return refuse(text, " is not an integer of 64 bits, as " + subject() + " requires.");
  }
  // SQLite does not always round a text to the nearest double. PostgreSQL may keep more digits.
  const bool is_real = is_sqlite && number.is_exact && !number.is_integer;
  return TextValue{.kind = is_real ? TextValue::Kind::real : TextValue::Kind::text,
                   .text = converted_};
}

Result<TextValue> ColumnConversion::to_date(std::string_view text) {
  std::expected<std::string, Misspelling> date = spelling_.read_date(trim_blanks(text));
  if (date) return as_text(converted_ = std::move(*date));
  if (std::optional<std::string> compact = read_compact_date(trim_blanks(text)))
    return as_text(converted_ = std::move(*compact));
  if (date.error() != Misspelling::unreadable) {
    const auto error = misspelled(text, date.error());
    if (options_.accepts_all && !is_undecided_) return as_text(text);
    return error;
  }
  // PostgreSQL knows more, such as infinity. But it would guess the order of 1/2/24.
  if (options_.dialect == SqlDialect::postgres && !text.contains('/')) return as_text(text);
  if (number_in_text(text)) {
    const double number = std::abs(parse_checked<double>(text));
    if (number == 0 || number >= kSmallestTimeNumber) return check_affinity(text);
  }
  return refuse(text, " is not a date, as " + subject() + " requires. Write it as 2024-01-31.");
}

Result<TextValue> ColumnConversion::check_affinity(std::string_view text) const {
  const std::string stored = changed_by_affinity(text);
  if (stored.empty()) return as_text(text);
  return refuse(text, " would become " + stored + " in " + subject() + ". A TEXT column keeps it.");
}

std::unexpected<Error> ColumnConversion::misspelled(std::string_view text, Misspelling fault) {
  const bool is_date = kind_ == ColumnKind::date;
  const std::string column = "the column " + quoted_name(name_);
  std::string why;
  is_undecided_ = fault == Misspelling::ambiguous && !spelling_.is_settled;
  if (fault == Misspelling::ambiguous) {
    why =
        " in " + column +
        (is_date ? " may begin with the day or the month. Write dates as 2024-01-31."
                 : " may have a decimal mark or a thousands separator. " + options_.decimal_advice);
  } else if (is_date) {
    why = " does not fit " + column + ", whose dates begin with the " +
          (spelling_.date_order == DateOrder::day_first ? "day." : "month.");
  } else {
    why = " does not fit " + column + ", whose numbers have a decimal " +
          (spelling_.decimal_mark == '.' ? "point." : "comma.");
  }
  return fail(ErrorCode::malformed_request, shown_cell(text) + why);
}

Result<TextValue> ColumnConversion::refuse(std::string_view text, const std::string& why) const {
  if (options_.accepts_all) return as_text(text);
  std::string message = shown_cell(text) + why;
  if (!options_.accept_option.empty())
    message += " To store it anyway, use " + options_.accept_option + ".";
  return fail(ErrorCode::malformed_request, std::move(message));
}

std::string ColumnConversion::subject() const {
  return "the " + type_ + " column " + quoted_name(name_);
}

}  // namespace quorate
