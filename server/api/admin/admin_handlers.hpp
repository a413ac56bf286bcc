// The handlers for accounts, databases, the cluster, backups and health.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

// handle_accounts.cpp
HandlerResult get_users(const ClusterServices& services, const HttpRequest& request);
HandlerResult get_user(const ClusterServices& services, const HttpRequest& request);
HandlerResult put_user(const ClusterServices& services, const HttpRequest& request);
HandlerResult put_password(const ClusterServices& services, const HttpRequest& request);
HandlerResult delete_user(const ClusterServices& services, const HttpRequest& request);
HandlerResult get_tokens(const ClusterServices& services, const HttpRequest& request);
HandlerResult post_token(const ClusterServices& services, const HttpRequest& request);
HandlerResult delete_token(const ClusterServices& services, const HttpRequest& request);

// handle_grants.cpp
HandlerResult put_grant(const ClusterServices& services, const HttpRequest& request);
HandlerResult delete_grant(const ClusterServices& services, const HttpRequest& request);

// handle_cluster.cpp
HandlerResult get_cluster(const ClusterServices& services, const HttpRequest& request);
HandlerResult get_cluster_identity(const ClusterServices& services, const HttpRequest& request);
HandlerResult put_cluster_mode(const ClusterServices& services, const HttpRequest& request);
HandlerResult post_cluster_verify(const ServedDatabase& served, const HttpRequest& request);
HandlerResult post_cluster_leader(const ClusterServices& services, const HttpRequest& request);
HandlerResult post_cluster_nodes(const ClusterServices& services, const HttpRequest& request);
HandlerResult delete_cluster_node(const ClusterServices& services, const HttpRequest& request);

// handle_join.cpp
HandlerResult get_cluster_ca(const ClusterServices& services, const HttpRequest& request);
HandlerResult post_join_token(const ClusterServices& services, const HttpRequest& request);
HandlerResult post_cluster_join(const ClusterServices& services, const HttpRequest& request);

// handle_databases.cpp
HandlerResult get_databases(const ClusterServices& services, const HttpRequest& request);
HandlerResult get_database(const ClusterServices& services, const HttpRequest& request);
HandlerResult put_database(const ClusterServices& services, const HttpRequest& request);
HandlerResult patch_database(const ClusterServices& services, const HttpRequest& request);
HandlerResult delete_database(const ClusterServices& services, const HttpRequest& request);

// handle_backup.cpp
HandlerResult get_backup(const ServedDatabase& served, const HttpRequest& request);
HandlerResult post_restore(const ClusterServices& services, const ServedDatabase& served,
                           const HttpRequest& request);

// handle_vacuum.cpp
HandlerResult get_vacuum(const ServedDatabase& served, const HttpRequest& request);
HandlerResult post_vacuum(const ServedDatabase& served, const HttpRequest& request);

// handle_health.cpp
HandlerResult get_healthz(const HttpRequest& request);
HandlerResult get_readyz(const ClusterServices& services, const HttpRequest& request);

HandlerResult get_settings(const ClusterServices& services, const HttpRequest& request);
HandlerResult get_setting(const ClusterServices& services, const HttpRequest& request);
HandlerResult put_setting(const ClusterServices& services, const HttpRequest& request);
HandlerResult delete_setting(const ClusterServices& services, const HttpRequest& request);

}  // namespace quorate
