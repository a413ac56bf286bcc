// Splits the line of a dot command into words.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace quorate {

// For names of files and tables. Quotes keep spaces, and a final semicolon is ignored.
std::vector<std::string> split_names(std::string_view text);

// For texts to print. A semicolon counts, and \t, \n, \r, \" and \\ are escapes, except in single
// quotes.
std::vector<std::string> split_texts(std::string_view text);

// Accepts on, yes, true and 1, and their opposites, in any case.
std::optional<bool> parse_switch(std::string_view word);

}  // namespace quorate
