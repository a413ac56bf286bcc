// The public keys of an identity provider at one moment. Immutable, and so thread-safe.
#pragma once

#include <string>
#include <vector>

#include "server/access/public_key.hpp"

namespace quorate {

class KeySet {
 public:
  // Reads a JSON Web Key Set, whose unusable keys are skipped (RFC 7517 §5), or Ed25519 keys as
  // libSQL's server takes them: PEM blocks, or one key in base64url. Error: malformed_request,
  // whose message is a clause for the caller to complete.
  static Result<KeySet> parse(const std::string& text);

  bool is_empty() const { return keys_.empty(); }
  // Whether the token names a key that is not among these.
  bool lacks_key_of(const SignedToken& token) const;
  // Error: malformed_request.
  Result<void> check_signature(const SignedToken& token) const;

 private:
  std::vector<PublicKey> keys_;
};

}  // namespace quorate
