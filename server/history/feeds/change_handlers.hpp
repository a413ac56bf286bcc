// The routes for feeds of changes and live queries.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

HandlerResult get_changes(const ServedDatabase& served, const HttpRequest& request);
HandlerResult get_live(const ServedDatabase& served, const HttpRequest& request);
HandlerResult post_live(const ServedDatabase& served, const HttpRequest& request);

}  // namespace quorate
