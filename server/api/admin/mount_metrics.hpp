// Turns the leader's list of mounts into metrics.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>

#include "server/api/cluster_services.hpp"

namespace quorate {

// Returns them in the Prometheus text format, or nothing if the leader does not respond within a
// second. Without `shows_names`, no label names a mount, a user or a database.
boost::asio::awaitable<std::string> mount_metrics(const ClusterServices& services,
                                                  bool shows_names);

}  // namespace quorate
