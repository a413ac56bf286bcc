// Reads the admin token and the keys that the configuration names.
#pragma once

#include "config/loader.hpp"
#include "server/access/authenticator.hpp"
#include "server/access/jwt_verifier.hpp"

namespace quorate {

// Errors of all these: io_error or malformed_request, if a file cannot be used.

Result<void> check_audit_log(const ServeConfig& config);
// Null if there are no keys.
Result<std::unique_ptr<JwtVerifier>> open_jwt_keys(const ServeConfig& config);
// Empty if there is no such file.
Result<std::string> read_admin_token(const ServeConfig& config);
Result<AccessOptions> access_options(const ServeConfig& config);

}  // namespace quorate
