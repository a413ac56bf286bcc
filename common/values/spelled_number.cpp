#include "common/values/spelled_number.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>

#include "base/util/ascii.hpp"

namespace quorate {
namespace {

// A double keeps every decimal number of so many digits, and needs at most 17 for itself.
constexpr std::size_t kSafeDigits = 15;
constexpr std::size_t kDoubleDigits = 17;

std::string_view take_digits(std::string_view& text) {
  const std::string_view digits(text.begin(), std::ranges::find_if_not(text, is_digit));
  text.remove_prefix(digits.size());
  return digits;
}

bool take_prefix(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

// Appends the groups that follow the first one. They have three digits, or in India two before the
// last one.
bool take_groups(std::string_view& text, std::string_view first, char mark, SpelledNumber& number) {
  if (text.empty() || text.front() == mark) return true;
  const std::array<std::string_view, 7> separators{
      mark == '.' ? "," : ".", " ", "'", "\u00A0", "\u202F", "\u2009", "\u2019"};
  const auto* const found =
      std::ranges::find_if(separators, [&text](auto each) { return text.starts_with(each); });
  if (found == separators.end()) return true;
  if (first.empty() || first.size() > 3 || first.front() == '0') return false;
  std::size_t groups = 0;
  std::size_t pairs = 0;
  std::string_view group;
  bool has_octets = first.size() < 3 || first <= "255";
  for (; take_prefix(text, *found); ++groups) {
    group = take_digits(text);
    if (group.size() != 2 && group.size() != 3) return false;
    pairs += group.size() == 2 ? 1 : 0;
    has_octets = has_octets && group <= "255";
    number.plain += group;
  }
  number.is_grouped = true;
  number.is_doubtful = *found == " " || (*found == "." && groups == 3 && has_octets);
  const bool is_indian = *found == "," && first.size() < 3 && pairs + 1 == groups;
  return group.size() == 3 && (pairs == 0 || is_indian);
}

std::string significant_digits(std::string_view number) {
  std::string digits;
  for (const char c : number.substr(0, number.find('e'))) {
    if (is_digit(c) && (c != '0' || !digits.empty())) digits += c;
  }
  digits.erase(digits.find_last_not_of('0') + 1);
  return digits;
}

}  // namespace

bool survives_as_double(const std::string& plain) {
  if (plain.size() <= kSafeDigits && !plain.contains('e')) return true;
  double value = 0;
  if (std::from_chars(plain.data(), plain.data() + plain.size(), value).ec != std::errc())
    return false;
  const std::string digits = significant_digits(plain);
  if (digits.empty() || digits.size() > kDoubleDigits) return digits.empty();
  std::array<char, 32> again{};
  const auto written =
      std::to_chars(again.begin(), again.end(), value, std::chars_format::scientific,
                    static_cast<int>(digits.size()) - 1);
  return significant_digits({again.data(), written.ptr}) == digits;
}

std::optional<SpelledNumber> read_spelled_number(std::string_view text, char decimal_mark) {
  SpelledNumber number;
  if (take_prefix(text, "-") || take_prefix(text, "\u2212"))
    number.plain = "-";
  else if (take_prefix(text, "+"))
    number.is_exact = false;
  const std::string_view first = take_digits(text);
  if (first.empty() && !text.starts_with(decimal_mark)) return std::nullopt;
  if (first.size() > 1 && first.front() == '0') number.is_exact = false;
  number.plain += first.empty() ? "0" : first;
  if (!take_groups(text, first, decimal_mark, number)) return std::nullopt;
  if (take_prefix(text, {&decimal_mark, 1})) {
    const std::string_view fraction = take_digits(text);
    if (fraction.empty()) return std::nullopt;
    number.plain.append(".").append(fraction);
    number.is_integer = number.is_doubtful = false;
  }
  if (take_prefix(text, "e") || take_prefix(text, "E")) {
    const bool is_negative = take_prefix(text, "-");
    // 12E3 is more often a code than a number.
    if (!is_negative && !take_prefix(text, "+") && number.is_integer) number.is_exact = false;
    const std::string_view exponent = take_digits(text);
    if (exponent.empty()) return std::nullopt;
    number.plain.append(is_negative ? "e-" : "e").append(exponent);
    number.is_integer = false;
  }
  if (!text.empty()) return std::nullopt;
  const std::string& plain = number.plain;
  std::int64_t integer = 0;
  if (number.is_integer) {
    const auto parsed = std::from_chars(plain.data(), plain.data() + plain.size(), integer);
    number.is_exact = number.is_exact && parsed.ec == std::errc() && plain != "-0";
    constexpr std::int64_t kLastSafe = std::int64_t{1} << 53;
    number.fits_real = integer >= -kLastSafe && integer <= kLastSafe;
  } else {
    number.is_exact = number.is_exact && survives_as_double(plain);
  }
  return number;
}

bool is_spelled_number(std::string_view text) {
  text = trim_blanks(text);
  return read_spelled_number(text, '.') || read_spelled_number(text, ',');
}

bool is_short_integer(std::string_view text) {
  return !text.empty() && text.size() <= kSafeDigits && (text.front() != '0' || text.size() == 1) &&
         std::ranges::all_of(text, is_digit);
}

}  // namespace quorate
