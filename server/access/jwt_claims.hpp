// Decides from the claims of a token (RFC 7519) whether it is meant for this cluster, who has sent
// it, whose rights they get, and in which databases.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "config/jwt_options.hpp"
#include "server/access/signed_token.hpp"

namespace quorate {

struct JwtPerson {
  // Idempotency keys, open transactions and quotas belong to this name. If a role has chosen the
  // user, it has a colon, so that no user can have it.
  std::string name;
  // Whose rights and limits apply. There may be no such user.
  std::string user;
};

// Begins a claim's value that has the id of a database. No name has a colon.
inline constexpr std::string_view kClaimedIdPrefix = "id:";

struct JwtLogin {
  // Who they are, unless `databases` says otherwise.
  JwtPerson person;
  // Who they are in each database that the token names, by name or by id.
  std::map<std::string, JwtPerson, std::less<>> databases = {};
  // Whether the token is good for nothing but those databases.
  bool is_limited = false;
  // If not empty, why the token is no login at all for a request that names no other database than
  // `main`.
  std::string refusal_in_main = {};
  // Unix time.
  std::int64_t expires_s = 0;
};

// The signature must have been checked. Error: malformed_request.
Result<JwtLogin> login_of_claims(const SignedToken& token, const JwtOptions& options,
                                 std::int64_t now_s);

}  // namespace quorate
