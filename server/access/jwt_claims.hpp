// Decides from the claims of a token (RFC 7519) whether it is meant for this cluster, who has sent
// it, and whose rights they get.
#pragma once

#include <cstdint>
#include <string>

#include "config/jwt_options.hpp"
#include "server/access/signed_token.hpp"

namespace quorate {

struct JwtLogin {
  // Idempotency keys, open transactions and quotas belong to this name. If a role has chosen the
  // user, it has a colon, so that no user can have it.
  std::string name;
  // Whose rights and limits apply. There may be no such user.
  std::string user;
  // Unix time.
  std::int64_t expires_s = 0;
};

// The signature must have been checked. Error: malformed_request.
Result<JwtLogin> login_of_claims(const SignedToken& token, const JwtOptions& options,
                                 std::int64_t now_s);

}  // namespace quorate
