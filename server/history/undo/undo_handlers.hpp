// The route that reverses a transaction of the history.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

HandlerResult post_undo(const ServedDatabase& served, const HttpRequest& request);

}  // namespace quorate
