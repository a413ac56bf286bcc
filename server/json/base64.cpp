#include "server/json/base64.hpp"

#include <sodium.h>

#include <algorithm>

#include "core/util/ascii.hpp"

namespace quorate {

void append_base64(std::string& out, std::string_view bytes) {
  // The length includes a terminating zero.
  const std::size_t length =
      sodium_base64_encoded_len(bytes.size(), sodium_base64_VARIANT_ORIGINAL);
  out.resize(out.size() + length);
  sodium_bin2base64(&out[out.size() - length], length,
                    reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(),
                    sodium_base64_VARIANT_ORIGINAL);
  out.pop_back();
}

std::optional<std::string> decode_base64(std::string_view text) {
  if (text.empty()) return "";
  // Where char is signed, libsodium 1.0.18 takes any other byte for a digit.
  if (!std::ranges::all_of(text, is_ascii)) return std::nullopt;
  std::string bytes(text.size() / 4 * 3, '\0');
  std::size_t length = 0;
  if (sodium_base642bin(reinterpret_cast<unsigned char*>(bytes.data()), bytes.size(), text.data(),
                        text.size(), nullptr, &length, nullptr,
                        sodium_base64_VARIANT_ORIGINAL) != 0)
    return std::nullopt;
  bytes.resize(length);
  return bytes;
}

std::string encode_base64url(std::string_view bytes) {
  std::string text;
  append_base64(text, bytes);
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  std::erase(text, '=');
  return text;
}

std::optional<std::string> decode_base64url(std::string_view text) {
  if (text.find_first_of("+/") != std::string_view::npos) return std::nullopt;
  std::string standard(text);
  std::ranges::replace(standard, '-', '+');
  std::ranges::replace(standard, '_', '/');
  standard.resize((standard.size() + 3) / 4 * 4, '=');
  return decode_base64(standard);
}

}  // namespace quorate
