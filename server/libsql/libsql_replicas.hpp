// Embedded replicas (`syncUrl`) copy libSQL's write-ahead log, which Quorate does not have. On most
// errors their clients retry for 100 s and then report a timeout, so each gets the one that it
// reports at once.
#pragma once

#include <optional>

#include "server/http/http_message.hpp"

namespace quorate {

// For a request without a route. Returns nullopt if it is not from such a client.
std::optional<HttpResponse> refuse_embedded_replica(const HttpRequest& request);

}  // namespace quorate
