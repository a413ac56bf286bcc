// The words in which migration tools name a direction, in file names and in comments.
#pragma once

#include <algorithm>
#include <array>
#include <cctype>
#include <string>
#include <string_view>
#include <vector>

namespace quorate {

inline bool is_in_word(unsigned char c) {
  return std::isalnum(c) != 0 || c >= 0x80;
}

// Returns the runs of letters and digits, in lower case.
inline std::vector<std::string> words_of(std::string_view text) {
  std::vector<std::string> words;
  unsigned char previous = ' ';
  for (const unsigned char c : text) {
    if (is_in_word(c) && !is_in_word(previous)) words.emplace_back();
    if (is_in_word(c)) words.back() += static_cast<char>(std::tolower(c));
    previous = c;
  }
  return words;
}

inline bool is_down_word(std::string_view word) {
  constexpr std::array<std::string_view, 6> kWords{"down", "downs",    "downgrade",
                                                   "undo", "rollback", "revert"};
  return std::ranges::find(kWords, word) != kWords.end();
}

}  // namespace quorate
