// Every BLOB of a request or a response passes through here, so this uses OpenSSL. libsodium's
// base64 runs in constant time, and takes five to six times as long.
#include "base/json/base64.hpp"

#include <openssl/evp.h>

#include <algorithm>
#include <limits>

namespace quorate {

void append_base64(std::string& out, std::string_view bytes) {
  // OpenSSL counts in an int. Only the last piece needs padding.
  constexpr std::size_t kPieceBytes = 3UL * 1024 * 1024;
  std::size_t end = out.size();
  // It adds a terminating zero.
  out.resize(end + (bytes.size() + 2) / 3 * 4 + 1);
  for (std::size_t at = 0; at < bytes.size(); at += kPieceBytes) {
    const std::string_view piece = bytes.substr(at, kPieceBytes);
    end += EVP_EncodeBlock(reinterpret_cast<unsigned char*>(&out[end]),
                           reinterpret_cast<const unsigned char*>(piece.data()),
                           static_cast<int>(piece.size()));
  }
  out.pop_back();
}

std::optional<std::string> decode_base64(std::string_view text) {
  if (text.empty()) return "";
  if (text.size() % 4 != 0 || text.size() > std::numeric_limits<int>::max()) return std::nullopt;
  std::string bytes(text.size() / 4 * 3, '\0');
  if (EVP_DecodeBlock(reinterpret_cast<unsigned char*>(bytes.data()),
                      reinterpret_cast<const unsigned char*>(text.data()),
                      static_cast<int>(text.size())) < 0)
    return std::nullopt;
  bytes.resize(bytes.size() - std::ranges::count(text.substr(text.size() - 2), '='));
  // OpenSSL accepts other spellings of the same bytes too.
  std::string again;
  append_base64(again, bytes);
  if (again != text) return std::nullopt;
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
