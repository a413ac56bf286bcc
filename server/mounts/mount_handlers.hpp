// The routes that mounts use: pages, the owner of a database, and the list of running mounts.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

HandlerResult post_pages_query(const ServedDatabase& served, const HttpRequest& request);
HandlerResult post_pages(const ServedDatabase& served, const HttpRequest& request);

HandlerResult get_lease(const ServedDatabase& served, const HttpRequest& request);
HandlerResult put_lease(const ServedDatabase& served, const HttpRequest& request);
HandlerResult delete_lease(const ServedDatabase& served, const HttpRequest& request);

HandlerResult get_mounts(const ClusterServices& services, const HttpRequest& request);
HandlerResult put_mount(const ClusterServices& services, const HttpRequest& request);

}  // namespace quorate
