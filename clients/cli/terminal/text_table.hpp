// Draws tables for a terminal.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace quorate {

struct TextCell {
  std::string text;
  // Numbers are aligned to the right.
  bool is_number = false;
};

struct TextTable {
  std::vector<std::string> columns;
  std::vector<std::vector<TextCell>> rows;
};

// Draws the table with lines around it. With a `width`, long texts are cut to make it fit; if that
// leaves too little of them, each row becomes a list of its columns. 0: as wide as necessary.
std::string draw(const TextTable& table, std::size_t width);

// Returns the text on one line, without anything that a terminal would obey.
std::string on_one_line(std::string_view text);
// The same for each line.
std::string on_lines(std::string_view text);

// Returns how many columns of a terminal the UTF-8 text takes.
std::size_t width_of(std::string_view text);

}  // namespace quorate
