// Reads an integer that is all of a text.
#pragma once

#include <charconv>
#include <concepts>
#include <optional>
#include <string_view>

namespace quorate {

// Returns nullopt if the text has anything else, or the number does not fit.
template <std::integral Number>
std::optional<Number> whole_number(std::string_view text, int base = 10) {
  Number number = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), number, base);
  if (error != std::errc() || end != text.end()) return std::nullopt;
  return number;
}

}  // namespace quorate
