// Serves a connection that becomes a WebSocket (RFC 6455). Runs on its strand.
#pragma once

#include <cstdint>

#include "server/http/client_connection.hpp"

namespace quorate {

// Adds the size of each message that it sends to `sent_bytes`. Returns true if the client has ended
// the conversation.
boost::asio::awaitable<bool> serve_web_socket(ClientConnection& connection,
                                              const HttpRequest& request,
                                              const HttpResponse& response,
                                              std::uint64_t& sent_bytes);

}  // namespace quorate
