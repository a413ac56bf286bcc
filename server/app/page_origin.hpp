// Refuses web pages of other origins whatever may change something (cross-site request forgery).
// CORS alone does not: browsers send forms, requests without a body and the handshakes of
// WebSockets without a preflight, and only hide the response from the page.
#pragma once

#include "base/util/error.hpp"
#include "server/http/cors.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

// Passes GET and HEAD unless they open a WebSocket, and every request of the server's own pages, of
// an origin that `cors` allows, or of a client that is no browser. Behind a proxy, it also passes
// what needs a preflight. Error: not_permitted.
Result<void> check_page_origin(const HttpRequest& request, const CorsPolicy& cors);

}  // namespace quorate
