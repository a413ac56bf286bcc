// Writes bytes as hexadecimal digits.
#pragma once

#include <string>
#include <string_view>

namespace quorate {

// Two lower-case digits for each byte.
inline std::string to_hex(std::string_view bytes) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string text;
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    text.append({kDigits[byte / 16], kDigits[byte % 16]});
  }
  return text;
}

}  // namespace quorate
