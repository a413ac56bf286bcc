// The handlers for uploads of rows.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

HandlerResult post_ingest(const ServedDatabase& served, const HttpRequest& request);

}  // namespace quorate
