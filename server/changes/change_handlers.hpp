// The routes for feeds of changes and live queries.
#pragma once

#include <memory>

#include "server/api/router.hpp"

namespace quorate {

HandlerResult get_changes(const Services& services, const HttpRequest& request);
HandlerResult get_live(const Services& services, const HttpRequest& request);
HandlerResult post_live(const Services& services, const HttpRequest& request);

class ChangeHub;
// The services must outlive the hub.
std::shared_ptr<ChangeHub> start_change_hub(const Services& services);
// Ends all subscriptions, so that their connections can close. No more can begin.
void stop_change_hub(const Services& services);

}  // namespace quorate
