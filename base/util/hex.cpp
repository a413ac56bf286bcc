#include "base/util/hex.hpp"

#include <sodium/utils.h>

namespace quorate {

std::string to_hex(std::string_view bytes) {
  if (bytes.empty()) return "";
  std::string digits(2 * bytes.size(), '\0');
  // The last byte is the string's own terminator.
  sodium_bin2hex(digits.data(), digits.size() + 1,
                 reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size());
  return digits;
}

std::optional<std::string> from_hex(std::string_view digits) {
  if (digits.empty()) return "";
  std::string bytes(digits.size() / 2, '\0');
  if (sodium_hex2bin(reinterpret_cast<unsigned char*>(bytes.data()), bytes.size(), digits.data(),
                     digits.size(), nullptr, nullptr, nullptr) != 0)
    return std::nullopt;
  return bytes;
}

}  // namespace quorate
