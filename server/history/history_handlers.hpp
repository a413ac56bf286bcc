// The routes for the settings of the history, its timeline, and the past of rows.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

HandlerResult get_history(const Services& services, const HttpRequest& request);
HandlerResult put_history(const Services& services, const HttpRequest& request);
HandlerResult get_timeline(const Services& services, const HttpRequest& request);
HandlerResult get_row_versions(const Services& services, const HttpRequest& request);

}  // namespace quorate
