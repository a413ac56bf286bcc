// The words in which migration tools name a direction, in file names and in comments.
#pragma once

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/ascii.hpp"

namespace quorate {

inline bool is_in_word(char c) {
  return is_letter_or_digit(c) || !is_ascii(c);
}

// Returns the runs of letters and digits, in lower case.
inline std::vector<std::string> words_of(std::string_view text) {
  std::vector<std::string> words;
  char previous = ' ';
  for (const char c : text) {
    if (is_in_word(c) && !is_in_word(previous)) words.emplace_back();
    if (is_in_word(c)) words.back() += lower_char(c);
    previous = c;
  }
  return words;
}

inline bool is_among(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::find(words, word) != words.end();
}

inline bool is_down_word(std::string_view word) {
  return is_among(word, {"down", "downs", "downgrade", "undo", "rollback", "revert"});
}

}  // namespace quorate
