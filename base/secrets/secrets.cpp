#include "base/secrets/secrets.hpp"

#include <sodium.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <new>
#include <stdexcept>

namespace quorate {
namespace {

constexpr std::string_view kTokenPrefix = "quorate_";
constexpr std::size_t kIdLength = 12;
constexpr std::size_t kSecretBytes = 32;

// Must run before any other function of libsodium. Safe to repeat.
void prepare() {
  if (sodium_init() < 0) throw std::runtime_error("libsodium cannot be used on this machine");
}

}  // namespace

std::string hash_password(std::string_view password) {
  prepare();
  std::array<char, crypto_pwhash_STRBYTES> hash{};
  if (crypto_pwhash_str(hash.data(), password.data(), password.size(),
                        crypto_pwhash_OPSLIMIT_INTERACTIVE,
                        crypto_pwhash_MEMLIMIT_INTERACTIVE) != 0)
    throw std::bad_alloc();
  return hash.data();
}

bool is_password(std::string_view password, const std::string& hash) {
  prepare();
  static const std::string nobodys = hash_password(random_secret());
  const std::string& compared = hash.empty() ? nobodys : hash;
  const bool is_right =
      crypto_pwhash_str_verify(compared.c_str(), password.data(), password.size()) == 0;
  return is_right && !hash.empty();
}

std::optional<TokenText> parse_token(std::string_view text) {
  if (!text.starts_with(kTokenPrefix)) return std::nullopt;
  text.remove_prefix(kTokenPrefix.size());
  if (text.size() <= kIdLength + 1 || text[kIdLength] != '_') return std::nullopt;
  return TokenText{.id = text.substr(0, kIdLength), .secret = text.substr(kIdLength + 1)};
}

std::string make_token(std::string_view id, std::string_view secret) {
  std::string token(kTokenPrefix);
  return token.append(id).append("_").append(secret);
}

std::string random_id() {
  prepare();
  constexpr std::string_view kCharacters = "0123456789abcdefghijklmnopqrstuvwxyz";
  std::string id;
  for (std::size_t i = 0; i < kIdLength; ++i)
    id += kCharacters[randombytes_uniform(static_cast<std::uint32_t>(kCharacters.size()))];
  return id;
}

std::string random_secret() {
  prepare();
  std::array<unsigned char, kSecretBytes> bytes{};
  randombytes_buf(bytes.data(), bytes.size());
  constexpr int kVariant = sodium_base64_VARIANT_URLSAFE_NO_PADDING;
  std::array<char, sodium_base64_ENCODED_LEN(kSecretBytes, kVariant)> text{};
  return sodium_bin2base64(text.data(), text.size(), bytes.data(), bytes.size(), kVariant);
}

std::string secret_digest(std::string_view secret) {
  prepare();
  std::array<unsigned char, crypto_generichash_BYTES> digest{};
  crypto_generichash(digest.data(), digest.size(),
                     reinterpret_cast<const unsigned char*>(secret.data()), secret.size(), nullptr,
                     0);
  std::array<char, 2 * crypto_generichash_BYTES + 1> text{};
  return sodium_bin2hex(text.data(), text.size(), digest.data(), digest.size());
}

bool is_same(std::string_view left, std::string_view right) {
  return left.size() == right.size() && sodium_memcmp(left.data(), right.data(), left.size()) == 0;
}

}  // namespace quorate
