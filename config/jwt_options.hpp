// Which tokens of an identity provider are accepted, and whose rights they get. Plain values.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace quorate {

enum class JwtFormat : std::uint8_t {
  // With an issuer, an audience, a subject and an expiry.
  oidc,
  // As libSQL's server takes them: signed with EdDSA, and all claims are optional.
  libsql,
};

// Tokens whose claim is or contains the value get the rights and limits of the user.
struct JwtRole {
  std::string user;
  // Empty: all tokens do.
  std::string claim = {};
  std::string value = {};
  bool operator==(const JwtRole&) const = default;
};

struct JwtOptions {
  // A file or a URL with public keys. Empty: such tokens are not accepted.
  std::string keys;
  JwtFormat format = JwtFormat::oidc;
  // What the claims `iss` and `aud` must be. For libSQL, both are optional, and the audience is the
  // namespace.
  std::string issuer;
  std::string audience;
  // The claim that says who has sent the token.
  std::string user_claim = "sub";
  // The claim that names the only databases that a token is good for. Empty: there is none.
  std::string database_claim;
  // The first that matches counts. If there are none, `user_claim` names a user.
  std::vector<JwtRole> roles;
  bool operator==(const JwtOptions&) const = default;
};

}  // namespace quorate
