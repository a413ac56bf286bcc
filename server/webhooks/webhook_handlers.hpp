// The routes for webhooks.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

HandlerResult get_webhooks(const Services& services, const HttpRequest& request);
HandlerResult get_webhook(const Services& services, const HttpRequest& request);
HandlerResult put_webhook(const Services& services, const HttpRequest& request);
HandlerResult delete_webhook(const Services& services, const HttpRequest& request);

}  // namespace quorate
