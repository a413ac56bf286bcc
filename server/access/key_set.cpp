#include "server/access/key_set.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>

#include <algorithm>
#include <array>
#include <memory>
#include <sstream>

#include "base/json/base64.hpp"

namespace quorate {
namespace {

// Bounds the work for a token that names no key.
constexpr std::size_t kMostKeysTried = 8;
constexpr std::size_t kEd25519Bytes = 32;

JsonTree ed25519_jwk(const std::string& base64url) {
  return {{"kty", "OKP"}, {"crv", "Ed25519"}, {"x", base64url}};
}

Result<JsonTree> jwks_of_pem(const std::string& text) {
  if (text.contains("PRIVATE KEY-----"))
    return fail(ErrorCode::malformed_request, "it has a private key; give only the public one");
  const std::unique_ptr<BIO, decltype(&BIO_free)> input(
      BIO_new_mem_buf(text.data(), static_cast<int>(text.size())), BIO_free);
  JsonTree keys = JsonTree::array();
  while (EVP_PKEY* const key = PEM_read_bio_PUBKEY(input.get(), nullptr, nullptr, nullptr)) {
    std::array<unsigned char, kEd25519Bytes> point{};
    std::size_t size = point.size();
    const bool is_usable = EVP_PKEY_get_id(key) == EVP_PKEY_ED25519 &&
                           EVP_PKEY_get_raw_public_key(key, point.data(), &size) == 1;
    EVP_PKEY_free(key);
    if (is_usable)
      keys.push_back(ed25519_jwk(encode_base64url(std::string(point.begin(), point.end()))));
  }
  ERR_clear_error();
  if (!keys.empty()) return keys;
  return fail(ErrorCode::malformed_request,
              "its PEM has no public Ed25519 key; give other keys as a JSON Web Key Set");
}

// Returns a list of JSON Web Keys.
Result<JsonTree> jwks_of(const std::string& text) {
  JsonTree json = JsonTree::parse(text, nullptr, false);
  if (json.contains("keys") && json["keys"].is_array()) return std::move(json["keys"]);
  if (json.contains("jwks_uri")) {
    return fail(ErrorCode::malformed_request,
                "it describes the provider; give the URL in its member jwks_uri");
  }
  if (text.contains("-----BEGIN ")) return jwks_of_pem(text);
  std::string word;
  std::string more;
  std::istringstream(text) >> word >> more;
  if (more.empty() && decode_base64url(word).value_or("").size() == kEd25519Bytes)
    return JsonTree::array({ed25519_jwk(word)});
  return fail(ErrorCode::malformed_request, "it is neither a JSON Web Key Set nor an Ed25519 key");
}

bool may_be_key_of(const PublicKey& key, const SignedToken& token) {
  return !token.key_id || !key.id() || key.id() == token.key_id;
}

}  // namespace

Result<KeySet> KeySet::parse(const std::string& text) {
  const Result<JsonTree> jwks = jwks_of(text);
  if (!jwks) return fail(jwks);
  KeySet set;
  for (const JsonTree& jwk : *jwks) {
    if (auto key = PublicKey::from_jwk(jwk)) set.keys_.push_back(std::move(*key));
  }
  return set;
}

bool KeySet::lacks_key_of(const SignedToken& token) const {
  return std::ranges::none_of(keys_, [&](const auto& key) { return may_be_key_of(key, token); });
}

Result<void> KeySet::check_signature(const SignedToken& token) const {
  if (lacks_key_of(token))
    return fail(ErrorCode::malformed_request, "The token is signed with an unknown key.");
  std::size_t tried = 0;
  for (const PublicKey& key : keys_) {
    if (!may_be_key_of(key, token) || !key.is_for(token.algorithm)) continue;
    if (++tried > kMostKeysTried) {
      return fail(ErrorCode::malformed_request,
                  "There are too many keys to try. Give each key, and the token, a kid.");
    }
    if (key.has_signed(token)) return {};
  }
  return fail(ErrorCode::malformed_request,
              tried == 0 ? "The key that the token names is for something else."
                         : "The signature of the token is wrong.");
}

}  // namespace quorate
