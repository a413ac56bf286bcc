#include "core/history/history_time.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <ctime>

namespace quorate {
namespace {

constexpr std::int64_t kMicroseconds = 1'000'000;
constexpr std::size_t kFractionDigits = 6;

// Removes a number of exactly so many digits, and the separator after it if there is one. Returns
// -1 if the text is different.
int take_digits(std::string_view& text, std::size_t digits, std::string_view separators = {}) {
  const std::size_t size = digits + (separators.empty() ? 0 : 1);
  if (text.size() < size || (size > digits && !separators.contains(text[digits]))) return -1;
  int number = 0;
  for (const char c : text.substr(0, digits)) {
    if (c < '0' || c > '9') return -1;
    number = number * 10 + (c - '0');
  }
  text.remove_prefix(size);
  return number;
}

std::int64_t take_fraction_us(std::string_view& text) {
  if (!text.starts_with('.')) return 0;
  const std::size_t end = std::min(text.find_first_not_of("0123456789", 1), text.size());
  std::string digits(text.substr(1, end - 1));
  digits.resize(kFractionDigits, '0');
  text.remove_prefix(end);
  return std::stoll(digits);
}

std::optional<std::chrono::minutes> zone_offset(std::string_view text) {
  if (text == "Z" || text == "z") return std::chrono::minutes(0);
  // In a URL, a plus sign that is not encoded arrives as a space.
  if (text.empty() || !std::string_view("+- ").contains(text.front())) return std::nullopt;
  const int sign = text.front() == '-' ? -1 : 1;
  text.remove_prefix(1);
  const int hours = take_digits(text, 2, ":");
  const int minutes = take_digits(text, 2);
  if (hours < 0 || hours > 23 || minutes < 0 || minutes > 59 || !text.empty()) return std::nullopt;
  return std::chrono::minutes(sign * (hours * 60 + minutes));
}

}  // namespace

std::string history_time_text(std::int64_t time_us) {
  const std::time_t seconds = time_us / kMicroseconds;
  std::tm parts{};
  gmtime_r(&seconds, &parts);
  std::array<char, 32> text{};
  const std::size_t size = std::strftime(text.data(), text.size(), "%FT%T.", &parts);
  const std::string fraction = std::to_string(kMicroseconds + time_us % kMicroseconds);
  return std::string(text.data(), size) + fraction.substr(1) + "Z";
}

std::optional<std::int64_t> parse_history_time(std::string_view text) {
  namespace chrono = std::chrono;
  const int year = take_digits(text, 4, "-");
  const int month = take_digits(text, 2, "-");
  const int day = take_digits(text, 2, "Tt ");
  const int hour = take_digits(text, 2, ":");
  const int minute = take_digits(text, 2, ":");
  const int second = take_digits(text, 2);
  const std::int64_t fraction_us = take_fraction_us(text);
  const std::optional<chrono::minutes> offset = zone_offset(text);
  if (!offset || std::min({year, month, day, hour, minute, second}) < 0) return std::nullopt;
  const chrono::year_month_day date{chrono::year(year), chrono::month(static_cast<unsigned>(month)),
                                    chrono::day(static_cast<unsigned>(day))};
  if (!date.ok() || hour > 23 || minute > 59 || second > 60) return std::nullopt;
  const chrono::microseconds whole = chrono::sys_days(date).time_since_epoch() +
                                     chrono::hours(hour) + chrono::minutes(minute) +
                                     chrono::seconds(second) - *offset;
  return whole.count() + fraction_us;
}

}  // namespace quorate
