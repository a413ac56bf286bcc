// The handlers for transactions and scripts.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

HandlerResult post_transaction(const ServedDatabase& served, const HttpRequest& request);
HandlerResult post_interactive(const ServedDatabase& served, const HttpRequest& request);
HandlerResult get_transaction(const ServedDatabase& served, const HttpRequest& request);
HandlerResult get_stream(const ServedDatabase& served, const HttpRequest& request);

}  // namespace quorate
