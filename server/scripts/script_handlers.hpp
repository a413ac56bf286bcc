// The handler for SQL scripts.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

HandlerResult post_script(const ServedDatabase& served, const HttpRequest& request);

}  // namespace quorate
