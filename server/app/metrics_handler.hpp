// The route for the metrics. They cover every part of the server, so it stands above them all.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

HandlerResult get_metrics(const ClusterServices& services, const HttpRequest& request);

}  // namespace quorate
