// Upgrades the cluster's format, after which no node can go back to release 0.4.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <utility>

#include "core/coordinator/cluster.hpp"
#include "server/http/await_result.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

// Returns an index at which the cluster is upgraded. Errors: see Cluster::change_settings().
inline boost::asio::awaitable<Result<std::uint64_t>> upgrade_cluster(Cluster& cluster,
                                                                     const HttpRequest& request,
                                                                     Deadline deadline) {
  auto start = [&](Cluster::Callback<std::uint64_t> done) {
    cluster.change_settings({}, {.deadline = deadline, .context = request.context},
                            std::move(done));
  };
  co_return co_await await_result<std::uint64_t>(deadline, std::move(start));
}

}  // namespace quorate
