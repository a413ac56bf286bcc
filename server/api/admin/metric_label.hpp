// Escapes the value of a label for the Prometheus text format, and for a terminal that shows it.
#pragma once

#include <string>
#include <string_view>

#include "base/process/escaped_output.hpp"

namespace quorate {

inline std::string label_text(std::string_view text) {
  std::string label;
  for (const char c : with_controls_escaped(text)) {
    if (c == '"' || c == '\\') label += '\\';
    // A CR is left only before an LF.
    if (c != '\r') c == '\n' ? label += "\\n" : label += c;
  }
  return label;
}

}  // namespace quorate
