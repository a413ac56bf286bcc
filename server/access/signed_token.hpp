// The parts of a JSON Web Signature in compact form (RFC 7515 §7.1), before anything is trusted.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/util/error.hpp"

namespace quorate {

// A signature algorithm, and the only kind of key that it may be used with (RFC 8725 §3.1).
struct JwsAlgorithm {
  std::string_view name;
  // `kty` of a JSON Web Key.
  std::string_view key_type;
  // `crv`; empty if any will do.
  std::string_view curve = {};
  // 0 if it depends on the key.
  std::size_t signature_bytes = 0;
};

// Its views point into the text that it was parsed from.
struct SignedToken {
  std::string_view text;
  // The header and the payload, as they were signed.
  std::string_view signed_part;
  JwsAlgorithm algorithm;
  std::optional<std::string> key_id;
  // Decoded.
  std::string payload;
  std::string signature;
};

// Accepts only algorithms with a public key: with any other, clients could sign for themselves.
// Keys and URLs in the token's header are ignored. Error: malformed_request.
Result<SignedToken> parse_signed_token(std::string_view text);

}  // namespace quorate
