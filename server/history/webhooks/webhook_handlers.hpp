// The routes for webhooks.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

HandlerResult get_webhooks(const ServedDatabase& served, const HttpRequest& request);
HandlerResult get_webhook(const ServedDatabase& served, const HttpRequest& request);
HandlerResult put_webhook(const ServedDatabase& served, const HttpRequest& request);
HandlerResult delete_webhook(const ServedDatabase& served, const HttpRequest& request);

}  // namespace quorate
