#include "common/values/spelled_date.hpp"

#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdlib>
#include <ctime>

#include "base/util/ascii.hpp"

namespace quorate {
namespace {

constexpr const char* kIsoDate = "%Y-%m-%d";
constexpr std::array kCertainDates{kIsoDate,   "%Y/%m/%d",  "%Y.%m.%d", "%d %b %Y",
                                   "%d-%b-%Y", "%b %d, %Y", "%b %d %Y"};
constexpr std::array kDayFirstDates{"%d.%m.%Y", "%d/%m/%Y", "%d-%m-%Y"};
constexpr std::array kMonthFirstDates{"%m.%d.%Y", "%m/%d/%Y", "%m-%d-%Y"};
constexpr std::array kSpelledTimes{"%I:%M:%S %p", "%I:%M %p", "%H:%M:%S", "%H:%M"};
constexpr std::string_view kDecimalDigits = "0123456789";
constexpr std::size_t kEndOfDate = 10;
constexpr std::size_t kEndOfMinutes = 16;
constexpr std::size_t kEndOfSeconds = 19;

struct SpelledTime {
  // In a form that SQLite reads.
  std::string iso = {};
  std::tm parts = {};
  // The digits after the seconds' point.
  std::string fraction = {};
  // Ahead of UTC; nullopt without a zone.
  std::optional<int> offset_minutes = {};
};

// SQLite reads +01:00, but neither +01 nor +0100.
bool read_time_zone(std::string_view text, SpelledTime& time) {
  const std::string_view zone = trim_blanks(text);
  if (zone == "UTC") return true;
  if (zone.empty() || zone == "Z" || zone == "z") {
    if (!zone.empty()) time.offset_minutes = 0;
    time.iso += text;
    return true;
  }
  std::string digits(zone.substr(1));
  if (digits.size() == 2) digits += "00";
  if (digits.size() == 5 && digits[2] == ':') digits.erase(2, 1);
  if ((zone[0] != '+' && zone[0] != '-') || digits.size() != 4 ||
      !std::ranges::all_of(digits, is_digit))
    return false;
  const auto [hours, minutes] = std::div(std::stoi(digits), 100);
  time.offset_minutes = (zone[0] == '+' ? 1 : -1) * (hours * 60 + minutes);
  time.iso.append(text.substr(0, text.find(zone[0]) + 1)).append(digits.insert(2, ":"));
  return hours < 24 && minutes < 60;
}

// `text` follows a date, and ends with a NUL.
bool read_time_of_day(const char* text, SpelledTime& time) {
  if (*text == '\0') return true;
  if (*text == ',') ++text;
  if (*text != ' ' && *text != 'T') return false;
  for (const char* format : kSpelledTimes) {
    std::tm parts = time.parts;
    const char* const end = ::strptime(text + 1, format, &parts);
    if (end == nullptr) continue;
    time.parts = parts;
    time.iso += fmt::format("{}{:02}:{:02}", *text, parts.tm_hour, parts.tm_min);
    std::string_view rest = end;
    if (std::string_view(format).contains("%S")) {
      time.iso += fmt::format(":{:02}", parts.tm_sec);
      const std::string_view fraction = rest.substr(0, rest.find_first_not_of(kDecimalDigits, 1));
      if (fraction.size() > 1 && fraction[0] == '.') {
        time.iso += fraction;
        time.fraction = fraction.substr(1);
        rest.remove_prefix(fraction.size());
      }
    }
    return read_time_zone(rest, time);
  }
  return false;
}

std::optional<SpelledTime> read_date_as(const std::string& text, const char* format) {
  SpelledTime time;
  const char* const end = ::strptime(text.c_str(), format, &time.parts);
  if (end == nullptr || text.contains('\0')) return std::nullopt;
  const int year = time.parts.tm_year + 1900;
  const auto month = static_cast<unsigned>(time.parts.tm_mon + 1);
  const auto day = static_cast<unsigned>(time.parts.tm_mday);
  time.iso = fmt::format("{:04}-{:02}-{:02}", year, month, day);
  const bool has_century = std::string_view(text.c_str(), end).contains(time.iso.substr(0, 4));
  if (!has_century ||
      !(std::chrono::year(year) / std::chrono::month(month) / std::chrono::day(day)).ok() ||
      !read_time_of_day(end, time))
    return std::nullopt;
  // What is converted gets seconds, so that it equals what SQLite writes for that time.
  if (time.iso != text && time.iso.size() > kEndOfDate && time.iso[kEndOfMinutes] != ':')
    time.iso.insert(kEndOfMinutes, ":00");
  return time;
}

// Also moves the parts to UTC.
std::int64_t unix_seconds_of(SpelledTime& time) {
  time.parts.tm_min -= time.offset_minutes.value_or(0);
  return ::timegm(&time.parts);
}

}  // namespace

std::optional<std::string> read_spelled_date(std::string_view text, DateOrder order) {
  const std::string terminated(text);
  for (const char* format : kCertainDates) {
    if (auto time = read_date_as(terminated, format)) return std::move(time->iso);
  }
  for (const char* format : order == DateOrder::day_first ? kDayFirstDates : kMonthFirstDates) {
    if (auto time = read_date_as(terminated, format)) return std::move(time->iso);
  }
  return std::nullopt;
}

std::optional<std::string> utc_time_of(std::string_view iso) {
  std::optional<SpelledTime> time = read_date_as(std::string(iso), kIsoDate);
  if (!time || time->iso != iso) return std::nullopt;
  unix_seconds_of(*time);
  const std::tm& utc = time->parts;
  const std::string fraction = "." + time->fraction;
  return fmt::format("{:04}-{:02}-{:02} {:02}:{:02}:{:02}{}", utc.tm_year + 1900, utc.tm_mon + 1,
                     utc.tm_mday, utc.tm_hour, utc.tm_min, utc.tm_sec,
                     fraction.substr(0, fraction.find_last_not_of(".0") + 1));
}

std::optional<std::int64_t> unix_us_of(std::string_view text) {
  constexpr std::size_t kFractionDigits = 6;
  if (text.size() <= kEndOfSeconds || text[kEndOfMinutes] != ':') return std::nullopt;
  std::string iso(text);
  std::ranges::replace(iso, 't', 'T');
  // In a URL, a plus sign that is not encoded arrives as a space.
  std::replace(iso.begin() + kEndOfSeconds, iso.end(), ' ', '+');
  std::optional<SpelledTime> time = read_date_as(iso, kIsoDate);
  if (!time || time->iso != iso || !time->offset_minutes) return std::nullopt;
  time->fraction.resize(kFractionDigits, '0');
  return unix_seconds_of(*time) * 1'000'000 + std::stoll(time->fraction);
}

}  // namespace quorate
