// The metrics of the first 100 volumes, in the Prometheus text format.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>

#include "server/api/cluster_services.hpp"

namespace quorate {

// Returns nothing if there are none, or if the leader does not respond within a second. Without
// names, it only counts them. `services` must outlive the coroutine.
boost::asio::awaitable<std::string> volume_metrics(const ClusterServices& services,
                                                   bool shows_names);

}  // namespace quorate
