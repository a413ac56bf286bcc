// The routes that show what has changed, from the cluster's backup.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

// GET /v1/log
HandlerResult get_log(const ServedDatabase& served, const HttpRequest& request);
// GET /v1/diff
HandlerResult get_diff(const ServedDatabase& served, const HttpRequest& request);

}  // namespace quorate
