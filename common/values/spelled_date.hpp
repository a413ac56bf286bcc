// The one parser of dates and times, as people, spreadsheets and programs write them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace quorate {

enum class DateOrder : std::uint8_t { day_first, month_first };

// Returns the date in a form that SQLite's date functions read, such as 2024-01-31 14:05. A text
// that has such a form is unchanged. The order matters only if day and month are numbers before the
// year. Returns nullopt if there is no such date, or if the year does not have four digits.
std::optional<std::string> read_spelled_date(std::string_view text, DateOrder order);

// Returns the instant as SQLite writes it, followed by any fraction without its final zeros, so
// such texts compare like their times. Returns nullopt unless read_spelled_date() keeps the text.
std::optional<std::string> utc_time_of(std::string_view iso);

// Returns the Unix time of a time of RFC 3339, which has seconds, and Z or an offset.
std::optional<std::int64_t> unix_us_of(std::string_view text);

}  // namespace quorate
