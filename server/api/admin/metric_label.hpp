// Escapes the value of a label for the Prometheus text format.
#pragma once

#include <string>
#include <string_view>

namespace quorate {

inline std::string label_text(std::string_view text) {
  std::string label;
  for (const char c : text) {
    if (c == '"' || c == '\\') label += '\\';
    c == '\n' ? label += "\\n" : label += c;
  }
  return label;
}

}  // namespace quorate
