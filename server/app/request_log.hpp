// Logs requests, with the ids that identify them in the logs of all processes involved.
#pragma once

#include "server/http/application.hpp"

namespace quorate {

// Logs a warning for responses with status 500 and above, unknown outcomes and failed streams. If
// `all`, also logs all other requests.
void log_request(const CompletedRequest& answered, bool all);

}  // namespace quorate
