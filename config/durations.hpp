// Parses durations with units: 250ms, 10s, 1.5h, 1h30m, 7d.
#pragma once

#include <cstdint>
#include <string_view>

#include "config/setting_values.hpp"

namespace quorate {

enum class DurationUnit : std::uint8_t { milliseconds, seconds };

// Returns the duration in `unit`, which is also that of a bare number. Error: the text is no
// duration, is not a whole number of `unit`, or exceeds 100 years.
Parsed<std::uint64_t> parse_duration(std::string_view text, DurationUnit unit);

}  // namespace quorate
