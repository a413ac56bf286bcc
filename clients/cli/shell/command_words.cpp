#include "clients/cli/shell/command_words.hpp"

#include <iomanip>
#include <sstream>

#include "base/util/ascii.hpp"

namespace quorate {

std::vector<std::string> split_names(std::string_view text) {
  std::istringstream stream(std::string(text.substr(0, text.find_last_not_of(" \t\r\n;") + 1)));
  std::vector<std::string> words;
  for (std::string word;
       stream >> std::ws >> std::quoted(word, stream.peek() == '\'' ? '\'' : '"');) {
    words.push_back(word);
  }
  return words;
}

std::vector<std::string> split_texts(std::string_view text) {
  constexpr std::string_view kEscapes = "tnr\"\\";
  constexpr std::string_view kEscaped = "\t\n\r\"\\";
  std::vector<std::string> words;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (is_space(text[at])) continue;
    const char quote = text[at] == '"' || text[at] == '\'' ? text[at++] : '\0';
    std::string& word = words.emplace_back();
    for (; at < text.size() && (quote == '\0' ? !is_space(text[at]) : text[at] != quote); ++at) {
      const bool is_escape = quote != '\'' && text[at] == '\\' && at + 1 < text.size() &&
                             kEscapes.contains(text[at + 1]);
      word += is_escape ? kEscaped[kEscapes.find(text[++at])] : text[at];
    }
  }
  return words;
}

std::optional<bool> parse_switch(std::string_view word) {
  const std::string lower = to_lower(word);
  if (lower == "on" || lower == "yes" || lower == "true" || lower == "1") return true;
  if (lower == "off" || lower == "no" || lower == "false" || lower == "0") return false;
  return std::nullopt;
}

}  // namespace quorate
