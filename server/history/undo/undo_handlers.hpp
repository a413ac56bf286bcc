// The routes that reverse a transaction of the history, or uploaded changes.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

HandlerResult post_undo(const ServedDatabase& served, const HttpRequest& request);
HandlerResult post_undo_rows(const ServedDatabase& served, const HttpRequest& request);

}  // namespace quorate
