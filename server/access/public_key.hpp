// A public key that verifies tokens: RSA and ECDSA with cjose, and EdDSA, which cjose lacks, with
// OpenSSL. Immutable, and so thread-safe.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "base/json/json_tree.hpp"
#include "server/access/signed_token.hpp"

namespace quorate {

class PublicKey {
 public:
  // Reads a JSON Web Key (RFC 7517). Returns nullopt if it is malformed, symmetric or of an unknown
  // type.
  static std::optional<PublicKey> from_jwk(const JsonTree& jwk);

  const std::optional<std::string>& id() const { return id_; }
  // Whether it is of the algorithm's type, and the provider has not published it for something else
  // (RFC 7517 §4.2 to §4.4).
  bool is_for(const JwsAlgorithm& algorithm) const;
  // False also if the key is not for the token's algorithm.
  bool has_signed(const SignedToken& token) const;

 private:
  std::optional<std::string> id_;
  std::string type_;
  std::string curve_;
  // Empty if the provider has named none.
  std::string algorithm_;
  bool is_for_signatures_ = false;
  std::function<bool(const SignedToken&)> verify_;
};

}  // namespace quorate
