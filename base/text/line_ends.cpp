#include "base/text/line_ends.hpp"

#include <algorithm>

namespace quorate {

TextLine take_line(std::string_view& text) {
  const std::string_view line(
      text.begin(), std::ranges::find_if(text, [](char c) { return c == '\n' || c == '\r'; }));
  text.remove_prefix(line.size());
  const std::string_view end = text.substr(0, text.starts_with("\r\n") ? 2 : 1);
  text.remove_prefix(end.size());
  return {.text = line, .end = end};
}

std::size_t count_line_ends(std::string_view text) {
  auto count = static_cast<std::size_t>(std::ranges::count(text, '\n'));
  for (std::size_t at = text.find('\r'); at < text.size(); at = text.find('\r', at + 1))
    count += text.substr(at).starts_with("\r\n") ? 0 : 1;
  return count;
}

std::string with_line_ends(std::string_view text, std::string_view end) {
  std::string result;
  result.reserve(text.size());
  while (!text.empty()) {
    const TextLine line = take_line(text);
    result += line.text;
    if (!line.end.empty()) result += end;
  }
  return result;
}

}  // namespace quorate
