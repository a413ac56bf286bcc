// The routes for the settings of the history, its timeline, and the versions of a row.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

HandlerResult get_history(const ServedDatabase& served, const HttpRequest& request);
HandlerResult put_history(const ServedDatabase& served, const HttpRequest& request);
HandlerResult get_timeline(const ServedDatabase& served, const HttpRequest& request);
HandlerResult get_row_versions(const ServedDatabase& served, const HttpRequest& request);

}  // namespace quorate
