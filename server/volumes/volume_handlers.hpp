// The routes of volumes: binary steps and queries for their hosts, and JSON for everybody else.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

HandlerResult post_volume_query(const ServedDatabase& served, const HttpRequest& request);
HandlerResult post_volume(const ServedDatabase& served, const HttpRequest& request);

HandlerResult get_volume(const ServedDatabase& served, const HttpRequest& request);
HandlerResult get_volume_directory(const ServedDatabase& served, const HttpRequest& request);
HandlerResult get_volume_file(const ServedDatabase& served, const HttpRequest& request);
HandlerResult get_volumes(const ClusterServices& services, const HttpRequest& request);
HandlerResult get_volume_files(const ClusterServices& services, const HttpRequest& request);
HandlerResult put_volume_options(const ClusterServices& services, const HttpRequest& request);
HandlerResult post_volume_move(const ClusterServices& services, const HttpRequest& request);
HandlerResult post_volume_restore(const ClusterServices& services, const HttpRequest& request);

}  // namespace quorate
