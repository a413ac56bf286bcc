#include "common/values/spelled_date.hpp"

#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <ctime>

#include "core/util/ascii.hpp"

namespace quorate {
namespace {

constexpr std::array kCertainDates{"%Y-%m-%d", "%Y/%m/%d",  "%Y.%m.%d", "%d %b %Y",
                                   "%d-%b-%Y", "%b %d, %Y", "%b %d %Y"};
constexpr std::array kDayFirstDates{"%d.%m.%Y", "%d/%m/%Y", "%d-%m-%Y"};
constexpr std::array kMonthFirstDates{"%m.%d.%Y", "%m/%d/%Y", "%m-%d-%Y"};
constexpr std::array kSpelledTimes{"%I:%M:%S %p", "%I:%M %p", "%H:%M:%S", "%H:%M"};
constexpr std::string_view kDecimalDigits = "0123456789";

// SQLite reads +01:00, but neither +01 nor +0100.
std::optional<std::string> read_time_zone(std::string_view text) {
  const std::string_view zone = trim_blanks(text);
  if (zone.empty() || zone == "Z" || zone == "z") return std::string(text);
  if (zone == "UTC") return "";
  std::string digits(zone.substr(1));
  if (digits.size() == 2) digits += "00";
  if (digits.size() == 5 && digits[2] == ':') digits.erase(2, 1);
  if ((zone[0] != '+' && zone[0] != '-') || digits.size() != 4 ||
      !std::ranges::all_of(digits, is_digit))
    return std::nullopt;
  return std::string(text.substr(0, text.find(zone[0]) + 1)) + digits.insert(2, ":");
}

// `text` follows a date, and ends with a NUL.
std::optional<std::string> read_spelled_time(const char* text) {
  if (*text == '\0') return "";
  if (*text == ',') ++text;
  if (*text != ' ' && *text != 'T') return std::nullopt;
  for (const char* format : kSpelledTimes) {
    std::tm time{};
    const char* const end = ::strptime(text + 1, format, &time);
    if (end == nullptr) continue;
    std::string iso = fmt::format("{}{:02}:{:02}", *text, time.tm_hour, time.tm_min);
    std::string_view rest = end;
    if (std::string_view(format).contains("%S")) {
      iso += fmt::format(":{:02}", time.tm_sec);
      const std::string_view fraction = rest.substr(0, rest.find_first_not_of(kDecimalDigits, 1));
      if (fraction.size() > 1 && fraction[0] == '.') {
        iso += fraction;
        rest.remove_prefix(fraction.size());
      }
    }
    const std::optional<std::string> zone = read_time_zone(rest);
    return zone ? std::optional(iso + *zone) : std::nullopt;
  }
  return std::nullopt;
}

std::optional<std::string> read_date_as(const std::string& text, const char* format) {
  std::tm date{};
  const char* const end = ::strptime(text.c_str(), format, &date);
  if (end == nullptr) return std::nullopt;
  const int year = date.tm_year + 1900;
  const auto month = static_cast<unsigned>(date.tm_mon + 1);
  const auto day = static_cast<unsigned>(date.tm_mday);
  const std::string iso = fmt::format("{:04}-{:02}-{:02}", year, month, day);
  const bool has_century = std::string_view(text.c_str(), end).contains(iso.substr(0, 4));
  if (!has_century ||
      !(std::chrono::year(year) / std::chrono::month(month) / std::chrono::day(day)).ok())
    return std::nullopt;
  const std::optional<std::string> time = read_spelled_time(end);
  if (!time) return std::nullopt;
  std::string whole = iso + *time;
  // What is converted gets seconds, so that it equals what SQLite writes for that time.
  constexpr std::size_t kEndOfMinutes = 16;
  if (whole != text && !time->empty() && whole[kEndOfMinutes] != ':')
    whole.insert(kEndOfMinutes, ":00");
  return whole;
}

}  // namespace

std::optional<std::string> read_spelled_date(std::string_view text, DateOrder order) {
  if (text.contains('\0')) return std::nullopt;
  const std::string terminated(text);
  for (const char* format : kCertainDates) {
    if (auto date = read_date_as(terminated, format)) return date;
  }
  for (const char* format : order == DateOrder::day_first ? kDayFirstDates : kMonthFirstDates) {
    if (auto date = read_date_as(terminated, format)) return date;
  }
  return std::nullopt;
}

std::optional<std::string> utc_time_of(std::string_view iso) {
  if (read_spelled_date(iso, DateOrder::day_first) != iso) return std::nullopt;
  const auto number = [iso](std::size_t at) {
    return at + 1 < iso.size() && is_digit(iso[at]) ? (iso[at] - '0') * 10 + iso[at + 1] - '0' : 0;
  };
  std::tm time{.tm_sec = iso.size() > 16 && iso[16] == ':' ? number(17) : 0,
               .tm_min = number(14),
               .tm_hour = number(11),
               .tm_mday = number(8),
               .tm_mon = number(5) - 1,
               .tm_year = number(0) * 100 + number(2) - 1900};
  if (const std::size_t zone = iso.find_first_of("+-", 10); zone != std::string_view::npos)
    time.tm_min -= (iso[zone] == '+' ? 1 : -1) * (number(zone + 1) * 60 + number(zone + 4));
  // This carries the minutes over into the other fields.
  ::timegm(&time);
  std::string_view fraction = iso.substr(std::min(iso.find('.'), iso.size()));
  fraction = fraction.substr(0, fraction.find_first_not_of(kDecimalDigits, 1));
  return fmt::format("{:04}-{:02}-{:02} {:02}:{:02}:{:02}{}", time.tm_year + 1900, time.tm_mon + 1,
                     time.tm_mday, time.tm_hour, time.tm_min, time.tm_sec,
                     fraction.substr(0, fraction.find_last_not_of(".0") + 1));
}

}  // namespace quorate
