// Reads numbers as spreadsheets write them, with either decimal mark and thousands separators.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace quorate {

struct SpelledNumber {
  // With a decimal point and without separators. If the number is exact, this is valid JSON.
  std::string plain;
  bool is_integer = true;
  bool is_grouped = false;
  // Whether a 64-bit integer or a double loses nothing: no digit, no leading zero and no plus.
  bool is_exact = true;
  // Whether a double does not either.
  bool fits_real = true;
  // Its groups could as well be those of a telephone number or an IP address.
  bool is_doubtful = false;
};

// Returns nullopt if the text is no number with this decimal mark, '.' or ','.
std::optional<SpelledNumber> read_spelled_number(std::string_view text, char decimal_mark);

// Whether a double has all significant digits of SpelledNumber::plain.
bool survives_as_double(const std::string& plain);

// Returns true if it is a number with either mark.
bool is_spelled_number(std::string_view text);

// Returns true for an infinity as exports write it.
inline bool is_spelled_infinity(std::string_view text) {
  return text == "Infinity" || text == "-Infinity";
}

// Returns true for the usual number: up to 15 digits that do not begin with a needless zero.
bool is_short_integer(std::string_view text);

}  // namespace quorate
