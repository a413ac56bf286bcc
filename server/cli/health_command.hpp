// `quorate health`: the health check of a container, which needs no other program for it.
#pragma once

#include <iosfwd>

#include "config/http_options.hpp"

namespace quorate {

// Asks the server that these options describe, on this machine, for /healthz. Blocks for up to two
// seconds. Returns EXIT_SUCCESS if it answers with 200.
int run_health(const HttpOptions& options, std::ostream& errors);

}  // namespace quorate
