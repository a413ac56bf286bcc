// The routes that reverse a transaction of the history, or uploaded changes.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

HandlerResult post_undo(const Services& services, const HttpRequest& request);
HandlerResult post_undo_rows(const Services& services, const HttpRequest& request);

}  // namespace quorate
