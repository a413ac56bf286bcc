#include "clients/volume/tree/escaped_name.hpp"

#include <fmt/format.h>

#include "common/process/escaped_output.hpp"
#include "core/text/utf8.hpp"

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

}  // namespace quorate::volume
