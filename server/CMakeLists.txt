# openapi.yaml becomes a part of the binary, so that a server describes exactly itself.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/openapi.yaml)
file(READ ${PROJECT_SOURCE_DIR}/openapi.yaml QUORATE_OPENAPI_TEXT)
configure_file(api/pages/openapi_text.cpp.in openapi_text.cpp @ONLY)
# It is longer than every compiler must take a literal to be (64 KiB); clang takes it.
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/openapi_text.cpp PROPERTIES COMPILE_OPTIONS -Wno-overlength-strings)

# /docs shows it with Redoc, which becomes a part of the binary too, under its licence.
set(REDOC ${CMAKE_BINARY_DIR}/redoc)
execute_process(COMMAND ${PROJECT_SOURCE_DIR}/tools/npm_package.sh redoc@3.0.1
                        d9666cd5a1cb6c08c6d23f2433b025774a11354823d70357c8f506b988dac189 ${REDOC}/redoc.tgz
                COMMAND_ERROR_IS_FATAL ANY)
file(ARCHIVE_EXTRACT INPUT ${REDOC}/redoc.tgz DESTINATION ${REDOC})
file(READ ${REDOC}/package/LICENSE REDOC_LICENSE)
file(WRITE ${REDOC}/redoc.js "/*! Redoc 3.0.1\n${REDOC_LICENSE}*/\n")
file(READ ${REDOC}/package/bundles/redoc.standalone.js REDOC_SCRIPT)
file(APPEND ${REDOC}/redoc.js "${REDOC_SCRIPT}")
set(QUORATE_DOCS_SCRIPT ${REDOC}/redoc.js.gz)
file(ARCHIVE_CREATE OUTPUT ${QUORATE_DOCS_SCRIPT} PATHS ${REDOC}/redoc.js FORMAT raw COMPRESSION GZip
     COMPRESSION_LEVEL 9)
configure_file(api/pages/docs_script.cpp.in docs_script.cpp @ONLY)

add_subdirectory(console)

# The part of legacy/ that uses SQLite itself.
add_library(quorate_legacy STATIC
  legacy/former_database.cpp
  legacy/former_restore.cpp
  legacy/former_tables.cpp
  legacy/sql_entries.cpp
  legacy/sql_runner.cpp
)
target_link_libraries(quorate_legacy PRIVATE quorate_engines SQLiteCpp SQLite::SQLite3 PkgConfig::XXHASH)

add_library(quorate_server STATIC
  access/audit_log.cpp
  access/audit_notes.cpp
  access/authenticator.cpp
  access/first_admin.cpp
  access/identity.cpp
  access/jwt_claims.cpp
  access/jwt_verifier.cpp
  access/key_set.cpp
  access/key_source.cpp
  access/login_throttle.cpp
  access/password_checker.cpp
  access/public_key.cpp
  access/secrets.cpp
  access/signed_token.cpp
  access/user_quota.cpp
  api/admin/account_changes.cpp
  api/admin/cluster_json.cpp
  api/admin/handle_accounts.cpp
  api/admin/handle_backup.cpp
  api/admin/handle_cluster.cpp
  api/admin/handle_health.cpp
  api/admin/handle_metrics.cpp
  api/admin/handle_vacuum.cpp
  api/active_transactions.cpp
  api/database_activities.cpp
  api/handler_tools.cpp
  api/http_metrics.cpp
  api/idempotency_header.cpp
  api/kept_statements.cpp
  api/ingest/csv_chunks.cpp
  api/ingest/csv_upload.cpp
  api/ingest/handle_ingest.cpp
  api/ingest/ingest.cpp
  api/ingest/ingest_options.cpp
  api/ingest/ingest_target.cpp
  api/ingest/insert_pattern.cpp
  api/ingest/json_records.cpp
  api/ingest/ndjson_chunks.cpp
  api/ingest/upload_text.cpp
  api/line_reader.cpp
  api/pages/handle_console.cpp
  api/pages/handle_docs.cpp
  api/query/handle_query.cpp
  api/query/query_json.cpp
  api/query/result_body.cpp
  api/query/result_format.cpp
  api/router.cpp
  api/served_databases.cpp
  api/transactions/handle_interactive.cpp
  api/transactions/handle_transactions.cpp
  api/transactions/keyed_request.cpp
  api/transactions/open_transaction.cpp
  api/transactions/savepoints.cpp
  api/transactions/state_token.cpp
  api/transactions/statement_log.cpp
  api/transactions/transaction_fate.cpp
  api/transactions/transaction_reads.cpp
  api/transactions/transaction_json.cpp
  api/transactions/transaction_stream.cpp
  api/web_socket_upgrade.cpp
  api/write_lock_client.cpp
  app/access_options.cpp
  app/api.cpp
  app/database_address.cpp
  app/page_origin.cpp
  app/request_log.cpp
  app/request_span.cpp
  app/routes.cpp
  app/spare_memory.cpp
  backup/aws/aws_credentials.cpp
  backup/aws/aws_profile.cpp
  backup/aws/aws_signature.cpp
  backup/aws/s3_address.cpp
  backup/aws/s3_errors.cpp
  backup/aws/temporary_keys.cpp
  backup/aws/xml_texts.cpp
  backup/backup_catalog.cpp
  backup/backup_health.cpp
  backup/backup_keeper.cpp
  backup/backup_key.cpp
  backup/backup_restore.cpp
  backup/backup_store.cpp
  backup/backup_watch.cpp
  backup/content_chain.cpp
  backup/directory_store.cpp
  backup/log_cutter.cpp
  backup/own_timeline.cpp
  backup/restore_check.cpp
  backup/restore_upload.cpp
  backup/s3_store.cpp
  backup/snapshot_parts.cpp
  backup/timeline_claim.cpp
  backup/timeline_fit.cpp
  cli/backup_commands.cpp
  cli/backup_difference.cpp
  cli/backup_history.cpp
  cli/backup_source.cpp
  cli/certs_command.cpp
  cli/cli.cpp
  cli/config_command.cpp
  cli/demo_command.cpp
  cli/health_command.cpp
  cli/help_files.cpp
  cli/recover_command.cpp
  cli/serve_command.cpp
  cli/undo_command.cpp
  cluster/branch_choice.cpp
  cluster/cluster_copies.cpp
  cluster/cluster_files.cpp
  cluster/cluster_joining.cpp
  cluster/cluster_log.cpp
  cluster/cluster_member.cpp
  cluster/copy_report.cpp
  cluster/embedded_cluster.cpp
  cluster/embedded_files.cpp
  cluster/file_access.cpp
  cluster/local_copy.cpp
  cluster/local_nodes.cpp
  cluster/member_endpoint.cpp
  cluster/peer_record.cpp
  cluster/recovery.cpp
  cluster/restarted_nodes.cpp
  cluster/shared_cluster.cpp
  cluster/shared_witness.cpp
  csv/column_guard.cpp
  csv/column_names.cpp
  csv/column_survey.cpp
  csv/csv_blob.cpp
  csv/csv_compat.cpp
  csv/csv_header.cpp
  csv/csv_layout.cpp
  csv/csv_loader.cpp
  csv/csv_number.cpp
  csv/csv_options.cpp
  csv/csv_plan.cpp
  csv/csv_reader.cpp
  csv/csv_records.cpp
  csv/csv_rows.cpp
  csv/csv_sample.cpp
  csv/csv_survey.cpp
  csv/csv_titles.cpp
  csv/csv_writer.cpp
  csv/formula_escapes.cpp
  history/backward_scan.cpp
  history/change_json.cpp
  history/feed_position.cpp
  history/handle_history.cpp
  history/handle_timeline.cpp
  history/history_access.cpp
  history/past_rows.cpp
  history/feeds/block_cache.cpp
  history/feeds/block_walk.cpp
  history/feeds/change_hub.cpp
  history/feeds/current_rows.cpp
  history/feeds/decoded_block.cpp
  history/feeds/event_stream.cpp
  history/feeds/feed_reader.cpp
  history/feeds/feed_request.cpp
  history/feeds/feed_start.cpp
  history/feeds/handle_changes.cpp
  history/feeds/handle_live.cpp
  history/feeds/history_cursor.cpp
  history/feeds/live_queries.cpp
  history/feeds/live_result.cpp
  history/feeds/outgoing_text.cpp
  history/feeds/recent_changes.cpp
  history/feeds/row_matcher.cpp
  history/feeds/subscription.cpp
  history/feeds/watch_index.cpp
  history/feeds/work_lanes.cpp
  history/shapes/handle_shape.cpp
  history/shapes/shape_condition.cpp
  history/shapes/shape_definition.cpp
  history/shapes/shape_follower.cpp
  history/shapes/shape_messages.cpp
  history/shapes/shape_request.cpp
  history/shapes/shape_values.cpp
  history/shapes/where_constants.cpp
  history/shapes/where_parser.cpp
  history/undo/handle_undo.cpp
  history/undo/handle_undo_rows.cpp
  history/undo/staged_undo.cpp
  history/undo/transaction_search.cpp
  history/undo/undo_response.cpp
  history/webhooks/handle_webhooks.cpp
  history/webhooks/webhook_delivery.cpp
  history/webhooks/webhook_messages.cpp
  history/webhooks/webhook_notes.cpp
  history/webhooks/webhook_poster.cpp
  history/webhooks/webhook_request.cpp
  history/webhooks/webhook_sender.cpp
  history/webhooks/webhook_signature.cpp
  history/webhooks/webhook_target.cpp
  health/cluster_verdicts.cpp
  health/health.cpp
  health/planned_stop.cpp
  health/verdict.cpp
  http/accepted_media.cpp
  http/client_network.cpp
  http/connection_registry.cpp
  http/cors.cpp
  http/header_map.cpp
  http/http_fetch.cpp
  http/http_message.cpp
  http/http_server.cpp
  http/overdue_results.cpp
  http/problem.cpp
  http/problem_kinds.cpp
  http/request_id.cpp
  http/request_parser.cpp
  http/request_target.cpp
  http/response_head.cpp
  http/session.cpp
  http/session_output.cpp
  http/session_web_socket.cpp
  http/url_text.cpp
  json/base64.cpp
  json/json_column.cpp
  json/json_pointer.cpp
  json/json_fault.cpp
  json/json_reader.cpp
  json/json_writer.cpp
  json/parameter_rows_json.cpp
  json/parameters_json.cpp
  json/request_fields.cpp
  json/rows_json.cpp
  legacy/former_node.cpp
  legacy/log_agreement.cpp
  legacy/sql_log_upgrade.cpp
  libsql/handle_libsql.cpp
  libsql/handle_libsql_socket.cpp
  libsql/libsql_batch.cpp
  libsql/libsql_baton.cpp
  libsql/libsql_conditions.cpp
  libsql/libsql_control.cpp
  libsql/libsql_cursor.cpp
  libsql/libsql_infinity.cpp
  libsql/libsql_json.cpp
  libsql/libsql_parameters.cpp
  libsql/libsql_query.cpp
  libsql/libsql_replicas.cpp
  libsql/libsql_request.cpp
  libsql/libsql_response.cpp
  libsql/libsql_settings.cpp
  libsql/libsql_socket.cpp
  libsql/libsql_socket_requests.cpp
  libsql/libsql_steps.cpp
  libsql/libsql_stream.cpp
  libsql/socket_login.cpp
  libsql/socket_stream.cpp
  libsql/stream_pragmas.cpp
  peer/peer_connection.cpp
  peer/peer_dialer.cpp
  peer/peer_endpoint.cpp
  peer/peer_frame.cpp
  peer/peer_handshake.cpp
  peer/peer_listener.cpp
  peer/peer_probe.cpp
  peer/peer_send_queue.cpp
  peer/peer_table.cpp
  remote/client/api_client.cpp
  remote/client/change_reader.cpp
  remote/client/client_command.cpp
  remote/client/problem_particulars.cpp
  remote/client/result_lines.cpp
  remote/client/script_upload.cpp
  remote/commands/account_commands.cpp
  remote/commands/changes_command.cpp
  remote/commands/history_command.cpp
  remote/commands/migrate_command.cpp
  remote/commands/migrate_preview.cpp
  remote/commands/sql_command.cpp
  remote/commands/undo_preview.cpp
  remote/commands/vacuum_command.cpp
  remote/migrations/flat_layout.cpp
  remote/migrations/flyway_layout.cpp
  remote/migrations/foreign_history.cpp
  remote/migrations/journal_layout.cpp
  remote/migrations/migration_directives.cpp
  remote/migrations/migration_files.cpp
  remote/migrations/migration_history.cpp
  remote/migrations/migration_layouts.cpp
  remote/migrations/migration_markers.cpp
  remote/migrations/migration_names.cpp
  remote/migrations/migration_plan.cpp
  remote/migrations/migration_script.cpp
  remote/migrations/migration_sections.cpp
  remote/migrations/migration_text.cpp
  remote/migrations/migration_versions.cpp
  remote/migrations/nested_layout.cpp
  remote/migrations/tool_history.cpp
  remote/shell/cluster_table.cpp
  remote/shell/csv_file.cpp
  remote/shell/csv_import.cpp
  remote/shell/database_dump.cpp
  remote/shell/dump_input.cpp
  remote/shell/import_command.cpp
  remote/shell/import_journal.cpp
  remote/shell/import_target.cpp
  remote/shell/line_editor.cpp
  remote/shell/pager.cpp
  remote/shell/progress.cpp
  remote/shell/query_printing.cpp
  remote/shell/result_printer.cpp
  remote/shell/schema_commands.cpp
  remote/shell/shell_commands.cpp
  remote/shell/shell_input.cpp
  remote/shell/shell_output.cpp
  remote/shell/sql_completion.cpp
  remote/shell/sql_literal.cpp
  remote/shell/sql_shell.cpp
  remote/shell/statement_runner.cpp
  remote/shell/terminal.cpp
  remote/shell/text_table.cpp
  remote/shell/unfit_rows.cpp
  rows/handle_row_batch.cpp
  rows/handle_row_changes.cpp
  rows/handle_row_versions.cpp
  rows/handle_rows.cpp
  rows/handle_tables.cpp
  rows/page_ranges.cpp
  rows/row_access.cpp
  rows/row_body.cpp
  rows/row_content.cpp
  rows/row_cursor.cpp
  rows/row_embedding.cpp
  rows/row_filter.cpp
  rows/row_id.cpp
  rows/row_json.cpp
  rows/row_layout.cpp
  rows/row_options.cpp
  rows/row_order.cpp
  rows/row_page.cpp
  rows/row_precondition.cpp
  rows/row_sql.cpp
  rows/row_version.cpp
  rows/table_json.cpp
  rows/url_value.cpp
  rows/value_list.cpp
  scripts/carriage_returns.cpp
  scripts/dump_contents.cpp
  scripts/dump_survey.cpp
  scripts/dumped_statement.cpp
  scripts/handle_script.cpp
  scripts/joined_inserts.cpp
  scripts/long_script.cpp
  scripts/script_file.cpp
  scripts/script_load.cpp
  scripts/script_reader.cpp
  scripts/script_text.cpp
  telemetry/logging.cpp
  telemetry/otlp_client.cpp
  telemetry/otlp_json.cpp
  telemetry/trace_exporter.cpp
  tls/certificates.cpp
  tls/received_bytes.cpp
  tls/tls_context.cpp
  ${CMAKE_CURRENT_BINARY_DIR}/docs_script.cpp
  ${CMAKE_CURRENT_BINARY_DIR}/openapi_text.cpp
)
# Asio keeps frames of coroutines for the next one, but only small ones. Ours are larger, so that it
# would look for a frame in vain and then throw one away.
target_compile_definitions(quorate_server PUBLIC BOOST_ASIO_DISABLE_AWAITABLE_FRAME_RECYCLING)
target_link_libraries(quorate_server
  PUBLIC quorate_core quorate_engines quorate_config Boost::url nlohmann_json::nlohmann_json spdlog::spdlog
         CLI11::CLI11 OpenSSL::SSL
  PRIVATE quorate_console quorate_legacy PkgConfig::XXHASH PkgConfig::SODIUM PkgConfig::EXPAT PkgConfig::CJOSE ZLIB::ZLIB PkgConfig::LIBEDIT CURL::libcurl
)
if(QUORATE_SANITIZE)
  target_compile_options(quorate_server PRIVATE ${QUICK_TO_COMPILE})
endif()
compile_by_directory(quorate_legacy)
compile_by_directory(quorate_server
  TOGETHER "api|app|health" "rows|libsql|json" "peer|tls" "cluster|legacy" "access|backup"
           "cli|remote/commands|remote/migrations" "remote/client|remote/shell")

add_executable(quorate main.cpp)
target_link_libraries(quorate PRIVATE quorate_server quorate_allocator)
set_target_properties(quorate PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
