// Classes and cases of ASCII characters. Unlike <cctype>, these ignore the locale, and leave all
// other bytes as they are.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace quorate {

constexpr bool is_ascii(char c) {
  return (c & 0x80) == 0;
}
constexpr bool is_digit(char c) {
  return c >= '0' && c <= '9';
}
constexpr bool is_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}
constexpr bool is_letter_or_digit(char c) {
  return is_letter(c) || is_digit(c);
}
constexpr bool is_space(char c) {
  return c == ' ' || (c >= '\t' && c <= '\r');
}

constexpr char lower_char(char c) {
  return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}
constexpr char upper_char(char c) {
  return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
}

inline std::string to_lower(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) c = lower_char(c);
  return lower;
}
inline std::string to_upper(std::string_view text) {
  std::string upper(text);
  for (char& c : upper) c = upper_char(c);
  return upper;
}

constexpr bool equal_ignoring_case(std::string_view a, std::string_view b) {
  return a == b || std::ranges::equal(a, b, {}, lower_char, lower_char);
}

// Returns the text without the spaces and tabs at its ends.
constexpr std::string_view trim_blanks(std::string_view text) {
  const std::size_t begin = text.find_first_not_of(" \t");
  if (begin == std::string_view::npos) return {};
  return text.substr(begin, text.find_last_not_of(" \t") - begin + 1);
}

}  // namespace quorate
