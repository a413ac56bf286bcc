// Recognises the handshake of a WebSocket.
#pragma once

#include "server/http/http_message.hpp"

namespace quorate {

bool asks_for_web_socket(const HttpRequest& request);

}  // namespace quorate
