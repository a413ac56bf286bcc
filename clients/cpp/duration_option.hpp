// Lets a numeric option of a command be given as a duration with units.
#pragma once

#include <CLI/CLI.hpp>
#include <algorithm>
#include <string>

#include "base/util/ascii.hpp"
#include "config/durations.hpp"

namespace quorate {

// Returns an argument for CLI::Option::transform(). It turns a duration such as 10s into a number
// of `unit`, before the option's checks run.
inline CLI::Validator duration_in(DurationUnit unit) {
  const auto to_number = [unit](std::string& text) -> std::string {
    // The option itself judges a bare number.
    if (!text.empty() && std::ranges::none_of(text, is_letter)) return {};
    const Parsed<std::uint64_t> count = parse_duration(text, unit);
    if (!count) return count.error() + ", not \"" + text + "\"";
    text = std::to_string(*count);
    return {};
  };
  return {to_number, ""};
}

}  // namespace quorate
