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

// For a stream whose lines end with LF: passes on each line that the bytes complete, and keeps the
// start of the next in `rest`. Returns false as soon as `take` does.
bool feed_lines(std::string& rest, std::string_view bytes, const auto& take) {
  for (std::size_t end = 0; (end = bytes.find('\n')) != std::string_view::npos; rest.clear()) {
    if (!take(rest.append(bytes, 0, end))) return false;
    bytes.remove_prefix(end + 1);
  }
  rest += bytes;
  return true;
}

std::size_t count_line_ends(std::string_view text);

// Returns the text with each line end replaced by `end`.
std::string with_line_ends(std::string_view text, std::string_view end = "\n");

}  // namespace quorate
