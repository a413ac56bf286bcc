// Reads the admin token and the keys that the configuration names.
#pragma once

#include "config/loader.hpp"
#include "server/access/authenticator.hpp"

namespace quorate {

// Errors: io_error or malformed_request, if one of the files or the audit log cannot be used.
Result<AccessOptions> access_options(const ServeConfig& config);

}  // namespace quorate
