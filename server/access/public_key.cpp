#include "server/access/public_key.hpp"

#include <cjose/jwk.h>
#include <cjose/jws.h>
#include <openssl/err.h>
#include <openssl/evp.h>

#include <algorithm>
#include <memory>

#include "base/json/base64.hpp"

namespace quorate {
namespace {

using SignatureCheck = std::function<bool(const SignedToken&)>;

std::string jwk_text(const JsonTree& jwk, const char* name) {
  const auto member = jwk.find(name);
  return member != jwk.end() && member->is_string() ? member->get<std::string>() : "";
}

const unsigned char* openssl_bytes(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

// cjose sees only the type and the two numbers that make up the public key.
SignatureCheck check_by_cjose(const JsonTree& jwk, const char* first, const char* second) {
  if (jwk_text(jwk, first).empty() || jwk_text(jwk, second).empty()) return nullptr;
  JsonTree bare;
  for (const char* const name : {"kty", "crv", first, second}) bare[name] = jwk_text(jwk, name);
  const std::string text = to_text(bare);
  cjose_err error{};
  cjose_jwk_t* const imported = cjose_jwk_import(text.data(), text.size(), &error);
  if (imported == nullptr) return nullptr;
  return
      [key = std::shared_ptr<cjose_jwk_t>(imported, cjose_jwk_release)](const SignedToken& token) {
        cjose_err why{};
        const std::unique_ptr<cjose_jws_t, decltype(&cjose_jws_release)> jws(
            cjose_jws_import(token.text.data(), token.text.size(), &why), cjose_jws_release);
        if (!jws) return false;
        // cjose parses the header by itself, and must not find another algorithm in it.
        const char* const name = cjose_header_get(cjose_jws_get_protected(jws.get()), "alg", &why);
        return name != nullptr && token.algorithm.name == name &&
               cjose_jws_verify(jws.get(), key.get(), &why);
      };
}

// Debian's cjose has no EdDSA, and libsodium has no Ed448.
SignatureCheck check_by_eddsa(const JsonTree& jwk) {
  const std::string curve = jwk_text(jwk, "crv");
  if (curve != "Ed25519" && curve != "Ed448") return nullptr;
  const std::string point = decode_base64url(jwk_text(jwk, "x")).value_or("");
  const std::shared_ptr<EVP_PKEY> key(
      EVP_PKEY_new_raw_public_key(curve == "Ed448" ? EVP_PKEY_ED448 : EVP_PKEY_ED25519, nullptr,
                                  openssl_bytes(point), point.size()),
      EVP_PKEY_free);
  if (!key) return nullptr;
  return [key](const SignedToken& token) {
    const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(),
                                                                          EVP_MD_CTX_free);
    return context &&
           EVP_DigestVerifyInit(context.get(), nullptr, nullptr, nullptr, key.get()) == 1 &&
           EVP_DigestVerify(context.get(), openssl_bytes(token.signature), token.signature.size(),
                            openssl_bytes(token.signed_part), token.signed_part.size()) == 1;
  };
}

}  // namespace

std::optional<PublicKey> PublicKey::from_jwk(const JsonTree& jwk) {
  PublicKey key;
  key.type_ = jwk_text(jwk, "kty");
  if (key.type_ == "RSA") key.verify_ = check_by_cjose(jwk, "n", "e");
  if (key.type_ == "EC") key.verify_ = check_by_cjose(jwk, "x", "y");
  if (key.type_ == "OKP") key.verify_ = check_by_eddsa(jwk);
  ERR_clear_error();
  if (!key.verify_) return std::nullopt;
  if (std::string id = jwk_text(jwk, "kid"); !id.empty()) key.id_ = std::move(id);
  key.curve_ = jwk_text(jwk, "crv");
  key.algorithm_ = jwk_text(jwk, "alg");
  const std::string use = jwk_text(jwk, "use");
  const auto purposes = jwk.find("key_ops");
  const bool verifies = purposes == jwk.end() || purposes->empty() ||
                        std::ranges::find(*purposes, JsonTree("verify")) != purposes->end();
  key.is_for_signatures_ = verifies && (use.empty() || use == "sig");
  return key;
}

bool PublicKey::is_for(const JwsAlgorithm& algorithm) const {
  return is_for_signatures_ && type_ == algorithm.key_type &&
         (algorithm.curve.empty() || curve_ == algorithm.curve) &&
         (algorithm_.empty() || algorithm_ == algorithm.name);
}

bool PublicKey::has_signed(const SignedToken& token) const {
  // cjose splits an ECDSA signature of any length in half.
  const std::size_t bytes = token.algorithm.signature_bytes;
  if (!is_for(token.algorithm) || (bytes != 0 && token.signature.size() != bytes)) return false;
  const bool is_right = verify_(token);
  // Otherwise, this thread's next TLS call could report the failure as its own.
  ERR_clear_error();
  return is_right;
}

}  // namespace quorate
