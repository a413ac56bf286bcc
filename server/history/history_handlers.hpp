// The routes for the settings of the history and its timeline.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

HandlerResult get_history(const Services& services, const HttpRequest& request);
HandlerResult put_history(const Services& services, const HttpRequest& request);
HandlerResult get_timeline(const Services& services, const HttpRequest& request);

}  // namespace quorate
