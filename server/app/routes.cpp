#include <array>

#include "base/util/error_reason.hpp"
#include "server/api/admin/admin_handlers.hpp"
#include "server/api/ingest/ingest_handlers.hpp"
#include "server/api/pages/page_handlers.hpp"
#include "server/api/query/query_handlers.hpp"
#include "server/api/router.hpp"
#include "server/api/served_database.hpp"
#include "server/api/transactions/transaction_handlers.hpp"
#include "server/app/metrics_handler.hpp"
#include "server/diff/diff_handlers.hpp"
#include "server/events/event_handlers.hpp"
#include "server/history/feeds/change_handlers.hpp"
#include "server/history/history_handlers.hpp"
#include "server/history/shapes/shape_handlers.hpp"
#include "server/history/undo/undo_handlers.hpp"
#include "server/history/webhooks/webhook_handlers.hpp"
#include "server/libsql/libsql_handlers.hpp"
#include "server/mounts/mount_handlers.hpp"
#include "server/rows/row_access.hpp"
#include "server/rows/row_handlers.hpp"
#include "server/scripts/script_handlers.hpp"
#include "server/volumes/volume_handlers.hpp"

namespace quorate {
namespace {

// A handler of rows looks up the table's columns first, and they may change before its statement
// runs. Nothing has been written then.
template <auto handler>
HandlerResult with_current_columns(const ServedDatabase& served, const HttpRequest& request) {
  constexpr int kMostAttempts = 4;
  for (int attempt = 1;; ++attempt) {
    Result<HttpResponse> response = co_await handler(served, request);
    if (response) co_return response;
    if (response.error().reason == ErrorReason::unknown_column && attempt < kMostAttempts) continue;
    co_return co_await refuse_unless_applied(served.access, request, std::move(response.error()));
  }
}

HandlerResult get_root(const ServedDatabase& served, const HttpRequest& request) {
  if (std::optional<HttpResponse> redirect = redirect_to_console(request))
    co_return std::move(*redirect);
  co_return co_await get_libsql_socket(served, request);
}

}  // namespace

std::span<const Route> api_routes() {
  static constexpr auto kRoutes = std::to_array<Route>({
      {HttpMethod::post, "/v1/transactions", post_transaction, RouteBody::json_or_ndjson,
       Permission::user},
      {HttpMethod::post, "/v1/transactions/interactive", post_interactive, RouteBody::json,
       Permission::user},
      {HttpMethod::get, "/v1/transactions/{key}", get_transaction, RouteBody::none,
       Permission::user},
      {HttpMethod::get, "/v1/stream", get_stream, RouteBody::none, Permission::user},
      {HttpMethod::post, "/v1/scripts", post_script, RouteBody::sql, Permission::user},
      {HttpMethod::post, "/v1/ingest", post_ingest, RouteBody::ndjson, Permission::user},
      {HttpMethod::post, "/v1/query", answer_query, RouteBody::json, Permission::user},
      {HttpMethod::post, "/v1/queries", answer_query, RouteBody::json, Permission::user},
      {HttpMethod::get, "/v1/query", answer_query, RouteBody::none, Permission::user},
      {HttpMethod::get, "/v1/tables", get_tables, RouteBody::none, Permission::user},
      {HttpMethod::get, "/v1/tables/{table}", get_table, RouteBody::none, Permission::user},
      {HttpMethod::get, "/v1/tables/{table}/rows", with_current_columns<get_rows>, RouteBody::none,
       Permission::user},
      {HttpMethod::post, "/v1/tables/{table}/rows", with_current_columns<post_row>, RouteBody::json,
       Permission::user},
      {HttpMethod::post, "/v1/tables/{table}/batch", with_current_columns<post_row_batch>,
       RouteBody::json, Permission::user},
      {HttpMethod::get, "/v1/tables/{table}/rows/{id}", with_current_columns<get_row>,
       RouteBody::none, Permission::user},
      {HttpMethod::put, "/v1/tables/{table}/rows/{id}", with_current_columns<put_row>,
       RouteBody::json, Permission::user},
      {HttpMethod::patch, "/v1/tables/{table}/rows/{id}", with_current_columns<patch_row>,
       RouteBody::merge_patch, Permission::user},
      {HttpMethod::del, "/v1/tables/{table}/rows/{id}", with_current_columns<delete_row>,
       RouteBody::none, Permission::user},
      {HttpMethod::get, "/v1/tables/{table}/rows/{id}/versions", get_row_versions, RouteBody::none,
       Permission::user},
      {HttpMethod::get, "/v1/history", get_history, RouteBody::none, Permission::user},
      {HttpMethod::put, "/v1/history", put_history, RouteBody::json, Permission::database_admin},
      {HttpMethod::get, "/v1/history/transactions", get_timeline, RouteBody::none,
       Permission::user},
      {HttpMethod::get, "/v1/changes", get_changes, RouteBody::none, Permission::user},
      {HttpMethod::get, "/v1/live", get_live, RouteBody::none, Permission::user},
      {HttpMethod::post, "/v1/live", post_live, RouteBody::json, Permission::user},
      {HttpMethod::get, "/v1/shape", get_shape, RouteBody::none, Permission::user},
      {HttpMethod::post, "/v1/undo", post_undo, RouteBody::json, Permission::user},
      // A webhook makes the server send requests, so a database's own admin cannot set one.
      {HttpMethod::get, "/v1/webhooks", get_webhooks, RouteBody::none, Permission::admin},
      {HttpMethod::get, "/v1/webhooks/{name}", get_webhook, RouteBody::none, Permission::admin},
      {HttpMethod::put, "/v1/webhooks/{name}", put_webhook, RouteBody::json, Permission::admin},
      {HttpMethod::del, "/v1/webhooks/{name}", delete_webhook, RouteBody::none, Permission::admin},
      {HttpMethod::get, "/", get_root, RouteBody::none, Permission::none},
      {HttpMethod::get, "/info", get_libsql_info, RouteBody::none, Permission::none},
      {HttpMethod::post, "/v1/execute", post_libsql_execute, RouteBody::libsql, Permission::user},
      {HttpMethod::post, "/v1/batch", post_libsql_batch, RouteBody::libsql, Permission::user},
      {HttpMethod::get, "/v2", get_libsql, RouteBody::none, Permission::none},
      {HttpMethod::post, "/v2/pipeline", post_libsql_pipeline, RouteBody::libsql, Permission::user},
      {HttpMethod::get, "/v3", get_libsql, RouteBody::none, Permission::none},
      {HttpMethod::post, "/v3/pipeline", post_libsql_pipeline, RouteBody::libsql, Permission::user},
      {HttpMethod::post, "/v3/cursor", post_libsql_cursor, RouteBody::libsql, Permission::user},
      {HttpMethod::get, "/v1/databases", get_databases, RouteBody::none, Permission::login},
      {HttpMethod::get, "/v1/databases/{name}", get_database, RouteBody::none, Permission::login},
      {HttpMethod::put, "/v1/databases/{name}", put_database, RouteBody::json_or_file,
       Permission::admin},
      {HttpMethod::patch, "/v1/databases/{name}", patch_database, RouteBody::merge_patch,
       Permission::admin},
      {HttpMethod::del, "/v1/databases/{name}", delete_database, RouteBody::none,
       Permission::admin},
      {HttpMethod::post, "/v1/pages/query", post_pages_query, RouteBody::bytes,
       Permission::all_tables},
      // A mount's commits are writes like any other.
      {HttpMethod::post, "/v1/pages", post_pages, RouteBody::bytes, Permission::database_admin,
       RouteAudit::never},
      {HttpMethod::get, "/v1/owner", get_lease, RouteBody::none, Permission::database_admin},
      {HttpMethod::put, "/v1/owner", put_lease, RouteBody::json, Permission::database_admin},
      {HttpMethod::del, "/v1/owner", delete_lease, RouteBody::none, Permission::database_admin},
      {HttpMethod::get, "/v1/mounts", get_mounts, RouteBody::none, Permission::admin},
      {HttpMethod::put, "/v1/mounts/{id}", put_mount, RouteBody::json, Permission::login},
      {HttpMethod::post, "/v1/volume/query", post_volume_query, RouteBody::bytes,
       Permission::all_tables},
      {HttpMethod::post, "/v1/volume", post_volume, RouteBody::bytes, Permission::database_admin,
       RouteAudit::never},
      {HttpMethod::get, "/v1/volume", get_volume, RouteBody::none, Permission::database_admin},
      {HttpMethod::get, "/v1/volume/files", get_volume_directory, RouteBody::none,
       Permission::database_admin},
      {HttpMethod::get, "/v1/volume/file", get_volume_file, RouteBody::none,
       Permission::database_admin},
      {HttpMethod::get, "/v1/volumes", get_volumes, RouteBody::none, Permission::admin},
      {HttpMethod::get, "/v1/volumes/{name}/files", get_volume_files, RouteBody::none,
       Permission::admin},
      {HttpMethod::put, "/v1/volumes/{name}/options", put_volume_options, RouteBody::json,
       Permission::admin},
      {HttpMethod::post, "/v1/volumes/{name}/move", post_volume_move, RouteBody::optional_json,
       Permission::admin},
      {HttpMethod::post, "/v1/volumes/{name}/restore", post_volume_restore, RouteBody::json,
       Permission::admin},
      {HttpMethod::get, "/v1/users", get_users, RouteBody::none, Permission::admin},
      {HttpMethod::get, "/v1/users/{name}", get_user, RouteBody::none, Permission::admin},
      {HttpMethod::put, "/v1/users/{name}", put_user, RouteBody::json, Permission::admin},
      {HttpMethod::del, "/v1/users/{name}", delete_user, RouteBody::none, Permission::admin},
      {HttpMethod::put, "/v1/users/{name}/password", put_password, RouteBody::json,
       Permission::login},
      {HttpMethod::put, "/v1/users/{name}/databases/{database}", put_grant, RouteBody::json,
       Permission::admin},
      {HttpMethod::del, "/v1/users/{name}/databases/{database}", delete_grant, RouteBody::none,
       Permission::admin},
      {HttpMethod::get, "/v1/tokens", get_tokens, RouteBody::none, Permission::admin},
      {HttpMethod::post, "/v1/tokens", post_token, RouteBody::json, Permission::admin},
      {HttpMethod::del, "/v1/tokens/{id}", delete_token, RouteBody::none, Permission::admin},
      {HttpMethod::get, "/v1/settings", get_settings, RouteBody::none, Permission::admin},
      {HttpMethod::get, "/v1/settings/{name}", get_setting, RouteBody::none, Permission::admin},
      {HttpMethod::put, "/v1/settings/{name}", put_setting, RouteBody::json, Permission::admin},
      {HttpMethod::del, "/v1/settings/{name}", delete_setting, RouteBody::none, Permission::admin},
      {HttpMethod::get, "/v1/events", get_events, RouteBody::none, Permission::admin},
      {HttpMethod::get, "/v1/cluster", get_cluster, RouteBody::none, Permission::status},
      {HttpMethod::put, "/v1/cluster/mode", put_cluster_mode, RouteBody::json, Permission::admin},
      {HttpMethod::post, "/v1/cluster/leader", post_cluster_leader, RouteBody::json,
       Permission::admin},
      {HttpMethod::post, "/v1/cluster/nodes", post_cluster_nodes, RouteBody::json,
       Permission::admin},
      {HttpMethod::del, "/v1/cluster/nodes/{id}", delete_cluster_node, RouteBody::none,
       Permission::admin},
      {HttpMethod::get, "/v1/cluster/identity", get_cluster_identity, RouteBody::none,
       Permission::none},
      {HttpMethod::get, "/v1/cluster/ca", get_cluster_ca, RouteBody::none, Permission::none},
      {HttpMethod::post, "/v1/cluster/join-tokens", post_join_token, RouteBody::optional_json,
       Permission::admin},
      // The join token in its body is the login.
      {HttpMethod::post, "/v1/cluster/join", post_cluster_join, RouteBody::json, Permission::none},
      {HttpMethod::post, "/v1/cluster/verify", post_cluster_verify, RouteBody::optional_json,
       Permission::database_admin},
      {HttpMethod::get, "/v1/backup", get_backup, RouteBody::none, Permission::all_tables},
      {HttpMethod::post, "/v1/restore", post_restore, RouteBody::file, Permission::database_admin},
      {HttpMethod::get, "/v1/log", get_log, RouteBody::none, Permission::database_admin},
      {HttpMethod::get, "/v1/diff", get_diff, RouteBody::none, Permission::database_admin},
      {HttpMethod::get, "/v1/vacuum", get_vacuum, RouteBody::none, Permission::database_admin},
      {HttpMethod::post, "/v1/vacuum", post_vacuum, RouteBody::optional_json,
       Permission::database_admin},
      {HttpMethod::get, "/healthz", get_healthz, RouteBody::none, Permission::none},
      {HttpMethod::get, "/readyz", get_readyz, RouteBody::none, Permission::none},
      {HttpMethod::get, "/metrics", get_metrics, RouteBody::none, Permission::status},
      {HttpMethod::get, "/openapi.yaml", get_openapi, RouteBody::none, Permission::none},
      {HttpMethod::get, "/docs", get_docs, RouteBody::none, Permission::none},
      {HttpMethod::get, "/docs/redoc.js", get_docs_script, RouteBody::none, Permission::none},
      {HttpMethod::get, "/console", get_console, RouteBody::none, Permission::none},
      {HttpMethod::get, "/console/{file}", get_console_file, RouteBody::none, Permission::none},
      {HttpMethod::get, "/problems/{code}", get_problem, RouteBody::none, Permission::none},
  });
  return kRoutes;
}

}  // namespace quorate
