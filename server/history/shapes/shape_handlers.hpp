// The route for the clients of Electric.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

HandlerResult get_shape(const ServedDatabase& served, const HttpRequest& request);

}  // namespace quorate
