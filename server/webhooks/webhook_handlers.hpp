// The routes for webhooks.
#pragma once

#include <memory>

#include "server/api/router.hpp"

namespace quorate {

HandlerResult get_webhooks(const Services& services, const HttpRequest& request);
HandlerResult get_webhook(const Services& services, const HttpRequest& request);
HandlerResult put_webhook(const Services& services, const HttpRequest& request);
HandlerResult delete_webhook(const Services& services, const HttpRequest& request);

class WebhookSender;
// The services must outlive the sender.
std::shared_ptr<WebhookSender> start_webhooks(const Services& services);
// Returns once nothing is being sent or written any more.
void stop_webhooks(const Services& services);

}  // namespace quorate
