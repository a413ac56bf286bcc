// The route of the cluster's events.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

HandlerResult get_events(const ClusterServices& services, const HttpRequest& request);

}  // namespace quorate
