// The handlers for accounts, the cluster, backups, health and metrics.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

// handle_accounts.cpp
HandlerResult get_users(const Services& services, const HttpRequest& request);
HandlerResult get_user(const Services& services, const HttpRequest& request);
HandlerResult put_user(const Services& services, const HttpRequest& request);
HandlerResult put_password(const Services& services, const HttpRequest& request);
HandlerResult delete_user(const Services& services, const HttpRequest& request);
HandlerResult get_tokens(const Services& services, const HttpRequest& request);
HandlerResult post_token(const Services& services, const HttpRequest& request);
HandlerResult delete_token(const Services& services, const HttpRequest& request);

// handle_cluster.cpp
HandlerResult get_cluster(const Services& services, const HttpRequest& request);
HandlerResult put_cluster_mode(const Services& services, const HttpRequest& request);
HandlerResult post_cluster_verify(const Services& services, const HttpRequest& request);
HandlerResult post_cluster_leader(const Services& services, const HttpRequest& request);
HandlerResult post_cluster_nodes(const Services& services, const HttpRequest& request);
HandlerResult delete_cluster_node(const Services& services, const HttpRequest& request);

// handle_backup.cpp
HandlerResult get_backup(const Services& services, const HttpRequest& request);
HandlerResult post_restore(const Services& services, const HttpRequest& request);

// handle_vacuum.cpp
HandlerResult get_vacuum(const Services& services, const HttpRequest& request);
HandlerResult post_vacuum(const Services& services, const HttpRequest& request);

// handle_health.cpp
HandlerResult get_healthz(const Services& services, const HttpRequest& request);
HandlerResult get_readyz(const Services& services, const HttpRequest& request);

// handle_metrics.cpp
HandlerResult get_metrics(const Services& services, const HttpRequest& request);

}  // namespace quorate
