// The handlers for the libSQL protocol.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

// GET / opens a WebSocket. The client logs in with its first message.
HandlerResult get_libsql_socket(const ServedDatabase& served, const HttpRequest& request);
// GET /v2 and /v3 tell clients that this version of the protocol is spoken.
HandlerResult get_libsql(const ServedDatabase& served, const HttpRequest& request);
// GET /info is the first request of an embedded replica: see libsql_replicas.hpp.
HandlerResult get_libsql_info(const ServedDatabase& served, const HttpRequest& request);
HandlerResult post_libsql_pipeline(const ServedDatabase& served, const HttpRequest& request);
HandlerResult post_libsql_cursor(const ServedDatabase& served, const HttpRequest& request);
HandlerResult post_libsql_execute(const ServedDatabase& served, const HttpRequest& request);
HandlerResult post_libsql_batch(const ServedDatabase& served, const HttpRequest& request);

}  // namespace quorate
