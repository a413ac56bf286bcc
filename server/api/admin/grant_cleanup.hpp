// Removes the grants and tokens of databases that have been deleted. They allow nothing and are not
// shown, because no id is used again, but they take room.
#pragma once

#include <boost/asio/awaitable.hpp>

#include "protocol/databases/database_id.hpp"
#include "server/api/cluster_services.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

// For an admin's request that has deleted this database. A failure is only logged, because the next
// deletion also removes what earlier ones have left. The arguments must outlive the coroutine.
boost::asio::awaitable<void> remove_grants_of_deleted(const ClusterServices& services,
                                                      const HttpRequest& request, DatabaseId id);

}  // namespace quorate
