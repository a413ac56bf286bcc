// The body of GET /v1/cluster.
#pragma once

#include <boost/asio/awaitable.hpp>

#include "base/json/json_tree.hpp"
#include "server/api/cluster_services.hpp"

namespace quorate {

// Takes at most two seconds. `services` must outlive the coroutine.
boost::asio::awaitable<JsonTree> report_on_cluster(const ClusterServices& services,
                                                   RequestContext context, bool is_for_tenant);

}  // namespace quorate
