#include "server/history/webhooks/webhook_signature.hpp"

#include <sodium.h>

#include "base/json/base64.hpp"

namespace quorate {
namespace {

constexpr std::string_view kSecretPrefix = "whsec_";
constexpr std::size_t kLeastKeyBytes = 24;
constexpr std::size_t kUsualKeyBytes = 32;
constexpr std::size_t kMostKeyBytes = 64;

const unsigned char* unsigned_bytes(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

}  // namespace

std::string make_webhook_secret() {
  std::string key(kUsualKeyBytes, '\0');
  randombytes_buf(key.data(), key.size());
  std::string secret(kSecretPrefix);
  append_base64(secret, key);
  return secret;
}

std::optional<std::string> webhook_key(std::string_view secret) {
  if (!secret.starts_with(kSecretPrefix)) return std::nullopt;
  std::optional<std::string> key = decode_base64(secret.substr(kSecretPrefix.size()));
  if (!key || key->size() < kLeastKeyBytes || key->size() > kMostKeyBytes) return std::nullopt;
  return key;
}

std::string webhook_signature(std::string_view key, std::string_view id, std::int64_t time_s,
                              const OutgoingText& body) {
  const std::string head = std::string(id) + '.' + std::to_string(time_s) + '.';
  crypto_auth_hmacsha256_state state;
  crypto_auth_hmacsha256_init(&state, unsigned_bytes(key), key.size());
  crypto_auth_hmacsha256_update(&state, unsigned_bytes(head), head.size());
  for (std::size_t offset = 0; offset < body.size();) {
    const std::string_view piece = body.piece_at(offset);
    crypto_auth_hmacsha256_update(&state, unsigned_bytes(piece), piece.size());
    offset += piece.size();
  }
  std::string code(crypto_auth_hmacsha256_BYTES, '\0');
  crypto_auth_hmacsha256_final(&state, reinterpret_cast<unsigned char*>(code.data()));
  std::string signature = "v1,";
  append_base64(signature, code);
  return signature;
}

}  // namespace quorate
