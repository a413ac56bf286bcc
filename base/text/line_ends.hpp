// Finds the ends of lines, whether they are LF, CR LF or CR alone.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace quorate {

struct TextLine {
  std::string_view text;
  // "\n", "\r\n" or "\r"; empty for a last line without an end. Inside quotes, it is data.
  std::string_view end;
};

// Removes the first line from `text`, and returns it.
TextLine take_line(std::string_view& text);

std::size_t count_line_ends(std::string_view text);

// Returns the text with each line end replaced by `end`.
std::string with_line_ends(std::string_view text, std::string_view end = "\n");

}  // namespace quorate
