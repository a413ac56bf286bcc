#include "protocol/volumes/escaped_name.hpp"

#include <fmt/format.h>

#include <charconv>

#include "base/process/escaped_output.hpp"
#include "base/text/utf8.hpp"

namespace quorate::volume {

std::string escaped_name(std::string_view name) {
  std::string text;
  while (!name.empty()) {
    const std::string_view character = name.substr(0, utf8_sequence_length(name));
    const auto first = static_cast<unsigned char>(name.front());
    if (character.empty() || first < ' ' || with_controls_escaped(character) != character) {
      text += fmt::format("\\x{:02x}", first);
      name.remove_prefix(1);
    } else {
      text += first == '\\' ? std::string_view("\\\\") : character;
      name.remove_prefix(character.size());
    }
  }
  return text;
}

std::optional<std::string> unescaped_name(std::string_view text) {
  constexpr int kHexadecimal = 16;
  std::string name;
  while (!text.empty()) {
    std::size_t length = 1;
    auto byte = static_cast<unsigned char>(text.front());
    if (text.starts_with("\\\\")) {
      length = 2;
    } else if (text.starts_with('\\')) {
      length = 4;
      if (text.size() < length || text[1] != 'x') return std::nullopt;
      const std::string_view digits = text.substr(2, 2);
      if (std::from_chars(digits.begin(), digits.end(), byte, kHexadecimal).ptr != digits.end())
        return std::nullopt;
    }
    name += static_cast<char>(byte);
    text.remove_prefix(length);
  }
  return name;
}

}  // namespace quorate::volume
