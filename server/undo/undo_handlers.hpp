// The route that reverses a transaction.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

HandlerResult post_undo(const Services& services, const HttpRequest& request);

}  // namespace quorate
