// Declares the handler of each route, for the table in routes.cpp. There is one file per resource.
// All handlers follow the contract of Handler in router.hpp. Api::handle() turns their errors into
// problem+json.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

using HandlerResult = boost::asio::awaitable<Result<HttpResponse>>;

// handle_transactions.cpp
HandlerResult post_transaction(const Services& services, const HttpRequest& request);
HandlerResult post_interactive(const Services& services, const HttpRequest& request);
HandlerResult post_script(const Services& services, const HttpRequest& request);
HandlerResult get_transaction(const Services& services, const HttpRequest& request);
HandlerResult get_stream(const Services& services, const HttpRequest& request);

// handle_ingest.cpp
HandlerResult post_ingest(const Services& services, const HttpRequest& request);

// handle_query.cpp
// For POST and GET.
HandlerResult answer_query(const Services& services, const HttpRequest& request);

// handle_tables.cpp
HandlerResult get_tables(const Services& services, const HttpRequest& request);
HandlerResult get_table(const Services& services, const HttpRequest& request);

// handle_rows.cpp
HandlerResult get_rows(const Services& services, const HttpRequest& request);
HandlerResult get_row(const Services& services, const HttpRequest& request);
HandlerResult post_row(const Services& services, const HttpRequest& request);
HandlerResult post_row_batch(const Services& services, const HttpRequest& request);

// handle_row_changes.cpp
HandlerResult put_row(const Services& services, const HttpRequest& request);
HandlerResult patch_row(const Services& services, const HttpRequest& request);
HandlerResult delete_row(const Services& services, const HttpRequest& request);

// handle_libsql.cpp
// GET /v2 and /v3 tell clients that this version of the protocol is spoken.
HandlerResult get_libsql(const Services& services, const HttpRequest& request);
HandlerResult post_libsql_pipeline(const Services& services, const HttpRequest& request);
HandlerResult post_libsql_cursor(const Services& services, const HttpRequest& request);
HandlerResult post_libsql_execute(const Services& services, const HttpRequest& request);
HandlerResult post_libsql_batch(const Services& services, const HttpRequest& request);

// handle_accounts.cpp
HandlerResult get_users(const Services& services, const HttpRequest& request);
HandlerResult get_user(const Services& services, const HttpRequest& request);
HandlerResult put_user(const Services& services, const HttpRequest& request);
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

// handle_docs.cpp
HandlerResult get_openapi(const Services& services, const HttpRequest& request);
HandlerResult get_docs(const Services& services, const HttpRequest& request);
HandlerResult get_docs_script(const Services& services, const HttpRequest& request);
HandlerResult get_problem(const Services& services, const HttpRequest& request);

// handle_console.cpp
HandlerResult get_console(const Services& services, const HttpRequest& request);
HandlerResult get_console_file(const Services& services, const HttpRequest& request);

}  // namespace quorate
