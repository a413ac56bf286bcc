// What is checked before a connection becomes a WebSocket.
#pragma once

#include "core/util/error.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

struct Services;

bool asks_for_web_socket(const HttpRequest& request);

// Browsers let every page open a WebSocket to any server, and do not ask the server first. Error:
// not_permitted.
Result<void> check_origin(const Services& services, const HttpRequest& request);

}  // namespace quorate
