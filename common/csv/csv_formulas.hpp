// Recognizes the texts in a CSV file that a spreadsheet would run instead of showing them.
#pragma once

#include <algorithm>
#include <string_view>

#include "base/util/ascii.hpp"

namespace quorate {

// Returns true if the text needs an apostrophe in front. A number with a sign needs none.
inline bool is_formula(std::string_view text) {
  const auto start = std::ranges::find_if_not(text, is_space);
  if (start == text.end() || !std::string_view("=+-@").contains(*start)) return false;
  const auto is_of_number = [](char c) { return is_digit(c) || c == '.' || c == ','; };
  return *start == '=' || *start == '@' || !std::all_of(start + 1, text.end(), is_of_number);
}

// Returns true for a formula after one or more apostrophes. An export adds one to these as well, so
// that removing one restores every text.
inline bool is_escaped_formula(std::string_view text) {
  const std::size_t start = text.find_first_not_of('\'');
  return start != 0 && start != std::string_view::npos && is_formula(text.substr(start));
}

// Returns true if the text needs quotes, because a spreadsheet that also splits at semicolons or
// tabs would find a formula in it.
inline bool hides_formula(std::string_view text) {
  for (std::size_t at = 0; (at = text.find_first_of(";\t", at)) != std::string_view::npos;) {
    const std::size_t end = text.find_first_of(";\t", ++at);
    if (is_formula(text.substr(at, end - at))) return true;
  }
  return false;
}

}  // namespace quorate
