// The routes for feeds of changes and live queries.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

HandlerResult get_changes(const Services& services, const HttpRequest& request);
HandlerResult get_live(const Services& services, const HttpRequest& request);
HandlerResult post_live(const Services& services, const HttpRequest& request);

}  // namespace quorate
