#include "config/durations.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "base/util/ascii.hpp"

namespace quorate {
namespace {

constexpr std::uint64_t kSecondMs = 1'000;
constexpr std::uint64_t kDayMs = 86'400 * kSecondMs;
constexpr std::uint64_t kLongestDurationMs = 36'525 * kDayMs;
constexpr std::size_t kMaxFractionDigits = 9;

// From the longest to the shortest, which is their order in a duration.
constexpr std::array<std::pair<std::string_view, std::uint64_t>, 5> kDurationUnits{
    {{"d", kDayMs}, {"h", 3'600 * kSecondMs}, {"m", 60 * kSecondMs}, {"s", kSecondMs}, {"ms", 1}}};

enum class DurationFault : std::uint8_t { malformed, too_fine, too_long };
using DurationMs = std::expected<std::uint64_t, DurationFault>;

std::string_view take_run(std::string_view& text, bool (*belongs)(char)) {
  const std::string_view run(text.begin(), std::ranges::find_if_not(text, belongs));
  text.remove_prefix(run.size());
  return run;
}

// Calculates in integers, so that 0.1s is exact.
DurationMs scaled_to_ms(std::string_view whole, std::string_view fraction, std::uint64_t unit_ms) {
  const Parsed<std::uint64_t> count = parse_number(whole, 0, kLongestDurationMs / unit_ms);
  if (!count) return std::unexpected(DurationFault::too_long);
  if (fraction.size() > kMaxFractionDigits) return std::unexpected(DurationFault::too_fine);
  std::uint64_t divisor = 1;
  for (std::size_t i = 0; i < fraction.size(); ++i) divisor *= 10;
  const std::uint64_t part = parse_number(fraction, 0, divisor).value_or(0) * unit_ms;
  if (part % divisor != 0) return std::unexpected(DurationFault::too_fine);
  return *count * unit_ms + part / divisor;
}

DurationMs duration_in_ms(std::string_view text, std::uint64_t bare_unit_ms) {
  const auto malformed = std::unexpected(DurationFault::malformed);
  if (text.empty()) return malformed;
  if (std::ranges::all_of(text, is_digit)) return scaled_to_ms(text, "", bare_unit_ms);
  std::uint64_t total_ms = 0;
  for (const auto* unit = kDurationUnits.begin(); !text.empty(); ++unit) {
    const std::string_view whole = take_run(text, is_digit);
    const bool has_point = text.starts_with('.');
    if (has_point) text.remove_prefix(1);
    const std::string_view fraction = take_run(text, is_digit);
    take_run(text, is_space);
    const std::string_view name = take_run(text, is_letter);
    take_run(text, is_space);
    unit = std::find_if(unit, kDurationUnits.end(),
                        [name](const auto& each) { return each.first == name; });
    if (whole.empty() || (has_point && fraction.empty()) || unit == kDurationUnits.end())
      return malformed;
    const DurationMs part = scaled_to_ms(whole, fraction, unit->second);
    if (!part) return part;
    total_ms += *part;
  }
  if (total_ms > kLongestDurationMs) return std::unexpected(DurationFault::too_long);
  return total_ms;
}

}  // namespace

Parsed<std::uint64_t> parse_duration(std::string_view text, DurationUnit unit) {
  const bool is_in_seconds = unit == DurationUnit::seconds;
  const std::uint64_t unit_ms = is_in_seconds ? kSecondMs : 1;
  const std::string name = is_in_seconds ? "seconds" : "milliseconds";
  const DurationMs total_ms = duration_in_ms(text, unit_ms);
  if (total_ms && *total_ms % unit_ms == 0) return *total_ms / unit_ms;
  if (total_ms || total_ms.error() == DurationFault::too_fine)
    return std::unexpected("must be a whole number of " + name);
  if (total_ms.error() == DurationFault::too_long)
    return std::unexpected("must be at most 100 years");
  return std::unexpected("must be a number of " + name +
                         ", or a duration in ms, s, m, h or d, such as 10s");
}

}  // namespace quorate
