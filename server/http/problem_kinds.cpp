#include <algorithm>
#include <array>

#include "core/telemetry/core_counts.hpp"
#include "server/http/problem.hpp"

namespace quorate {

namespace {

constexpr auto kKinds = std::to_array<ProblemKind>({
    {"malformed_request", 400, "Malformed request",
     "The body, a header, the URL or a field has the wrong form; `detail` says which. Nothing was "
     "run. Fix the request: /openapi.yaml describes the API."},
    {"limit_exceeded", 413, "Limit exceeded",
     "The request is larger than this server accepts: its body, the number of statements or "
     "parameters, the length of a SQL text, or the nesting of its JSON. `detail` names the limit. "
     "Split the work into smaller requests, or ask the operator to raise the limit (see `quorate "
     "serve --help`)."},
    {"result_too_large", 413, "Result too large",
     "The statement returns more rows or bytes than one response may hold. Use LIMIT, select fewer "
     "columns, page by key, or stream the result (`Accept: application/x-ndjson`)."},
    {"sql_error", 422, "SQL error",
     "The database rejected the statement: a syntax error, a missing table or column, or an error "
     "while it ran. `detail` has the database's own message and `statement` the position of the "
     "statement, from 0. The whole transaction was rolled back."},
    {"parameter_mismatch", 422, "Parameters do not match the statement",
     "`params` needs exactly one value for each placeholder: an array for `?`, an object for "
     "`:name`, `@name` and `$name`. So does each list in `params_batch`. The whole transaction was "
     "rolled back."},
    {"forbidden_sql", 422, "SQL not allowed",
     "The statement would break replication or the isolation of transactions, for example BEGIN, "
     "COMMIT, ATTACH, or a write to a table whose name starts with _cluster_. Or "
     "a query tried to write. The whole transaction was rolled back."},
    {"not_permitted", 403, "Not permitted",
     "You are logged in, but may not do this; `detail` says what is missing. Nothing was changed. "
     "An admin can grant it: PUT /v1/users/{name}."},
    {"constraint_failed", 422, "Constraint failed",
     "The statement violates a UNIQUE, NOT NULL, CHECK or FOREIGN KEY constraint. `detail` names "
     "it and `statement` has the position of the statement. The whole transaction was rolled "
     "back."},
    {"version_conflict", 409, "Version conflict",
     "An UPDATE or DELETE matched no row. With optimistic locking, this means that the row has "
     "another version by now. The whole transaction was rolled back on every node. Read the row "
     "again, decide what to do, and send the transaction with the new version. If a statement may "
     "match "
     "no row, say so: \"allow_no_rows\": true."},
    {"row_count_mismatch", 409, "Unexpected number of rows",
     "The statement did not affect as many rows as `expect_rows` demands. The whole transaction "
     "was rolled back."},
    {"idempotency_key_reused", 422, "Idempotency-Key already used",
     "A request with other statements, values or mode was committed with this Idempotency-Key. "
     "This one was not run. If it was meant as a retry, the first has taken effect, so do not send "
     "it with a new key."},
    {"statement_timeout", 422, "Statement timed out",
     "The statement ran longer than this server allows and was interrupted. The whole transaction "
     "was rolled back. An index helps, or doing the work in smaller steps."},
    {"overloaded", 429, "Server overloaded",
     "A queue or memory limit has been reached. Nothing was run. Retry after the number of seconds "
     "in Retry-After."},
    {"no_leader", 503, "No leader",
     "No leader was elected before the request's deadline. Nothing was applied. Retry after the "
     "number of seconds in Retry-After. GET /v1/cluster shows the state of each node."},
    {"node_unavailable", 503, "Node unavailable",
     "In dual_write mode every data node must take part, and `node` did not: nothing was applied "
     "on any node. Or the node you asked is down or catching up. Or the leader cannot tell whether "
     "the transaction has run, for example after a restore; then `outcome` is unknown. "
     "Retry later, or ask another node. "
     "An operator can bring the node back, or switch the mode to quorum."},
    {"replica_mismatch", 500, "Replica mismatch",
     "A replica's data differs from the leader's, so dual_write could not apply the transaction on "
     "every node. Nothing was applied. Quorate repairs the wrong copy by itself; POST "
     "/v1/cluster/verify shows what differs."},
    {"deadline_exceeded", 503, "Deadline exceeded",
     "The request was not decided within `timeout_ms`. Check `outcome`: after not_applied you can "
     "safely retry; after unknown, retry with the same Idempotency-Key, or read first."},
    {"leadership_lost", 503, "Leadership lost",
     "The leader changed while the transaction was being decided. Check `outcome`: after "
     "not_applied you can safely retry; after unknown, retry with the same Idempotency-Key, or "
     "read first."},
    {"stale_read", 503, "Node is behind",
     "The node did not reach `min_index` before the deadline. Retry, or read from another node."},
    {"disk_full", 507, "Disk full",
     "Nothing was applied. Free some disk space, or delete rows, a few at a time."},
    {"io_error", 500, "I/O error",
     "A node could not read or write its database or log. The server's log has the details."},
    {"corrupt", 500, "Stored data is damaged",
     "A checksum did not match. The server's log has the details."},
    {"identity_mismatch", 409, "Identity mismatch",
     "Another process uses this node's id, or the node's files belong to another cluster or node."},
    {"quarantined", 503, "Node is being repaired",
     "The node's copy differed from the others, or another program changed its database. It serves "
     "again once it has re-synced. Retry later."},
    {"not_found", 404, "Not found", "The path, or what the request names, does not exist."},
    {"precondition_required", 428, "Version required",
     "To change a row, send the version you read, so that you cannot overwrite somebody else's "
     "change. Read the row, and send the value of its ETag header as If-Match. `If-Match: *` "
     "changes whatever version there is; with PUT, `If-None-Match: *` creates a row that does not "
     "exist."},
    {"precondition_failed", 412, "Version changed",
     "The row has changed since you read it, or it exists although If-None-Match said that it must "
     "not. Nothing was changed. `current_version` and the ETag header have its present version. "
     "Read the row again, decide what to do, and send the change with the new version. With "
     "the status 409, see /problems/database_exists."},
    {"version_column_missing", 422, "No version column",
     "Only outdated servers send this: they change a row only if its table has a column "
     "`version`. Upgrade the server, or change the rows with SQL: POST /v1/transactions."},
    {"not_a_table", 422, "Not a table with addressable rows",
     "This is a view or a virtual table, or its rows have neither a primary key nor a row id. Use "
     "SQL: POST /v1/query reads it and POST /v1/transactions changes it."},
    {"not_supported", 501, "Done by the database itself",
     "This database handles its own replication. `detail` names the tool to use instead."},
    {"shutting_down", 503, "Server is shutting down",
     "It finishes the requests in progress and accepts no new ones. Send the request to another "
     "server, or retry later."},
    {"internal", 500, "Unexpected server error",
     "This is a bug in Quorate. `outcome` says what is known about the transaction. Please report "
     "it with the request_id and the server's log."},
    // The kinds of HttpProblem, in its order.
    {"unauthenticated", 401, "Not logged in",
     "Send `Authorization: Bearer TOKEN`, or a user's name and password with Basic "
     "authentication. An admin creates users and tokens: PUT /v1/users/{name}, POST /v1/tokens. "
     "Nothing was run."},
    {"method_not_allowed", 405, "Method not allowed",
     "The Allow header lists the methods that this path supports."},
    {"not_acceptable", 406, "Not acceptable",
     "Results are available as application/json, application/x-ndjson and text/csv. Nothing was "
     "run."},
    {"request_timeout", 408, "Request timeout",
     "The header or the body did not arrive in time. Nothing was run. Retry."},
    {"target_too_long", 414, "URL too long",
     "Send the query as POST /v1/query, with the SQL in the body."},
    {"unsupported_media_type", 415, "Unsupported media type",
     "`detail` names the Content-Type that this path expects. JSON must be UTF-8. Scripts and "
     "uploads may name another encoding in `charset`."},
    {"expectation_failed", 417, "Expectation failed", "Only `Expect: 100-continue` is supported."},
    {"http_version", 426, "HTTP/1.1 required",
     "The result is streamed in chunks, so that a client can tell a complete result from one that "
     "was cut off, and HTTP/1.0 has no chunks. Use HTTP/1.1 (also between a proxy and this "
     "server), or ask for application/json. Nothing was run."},
    {"too_many_logins", 429, "Too many failed logins",
     "Too many attempts to log in from this address, or as this user, have failed. Wait for the "
     "number of seconds in Retry-After. Nothing was run."},
    {"header_too_large", 431, "Headers too large", "Send fewer or shorter header fields."},
    {"too_many_connections", 503, "Too many connections",
     "The server has reached its connection limit. Reuse connections, or retry later."},
    {"history_off", 409, "No history",
     "Changes are recorded only for the tables that have a history. An admin can switch it on with "
     "PUT /v1/history or `quorate history`. It begins from then on."},
    {"history_gone", 410, "History does not reach back that far",
     "The changes have expired, or were made before the history was switched on, or before the "
     "table was redefined or restored. `oldest_index` is the oldest position that can be used. To "
     "follow a table again, begin with its current rows: GET /v1/changes?rows=true."},
    {"undo_conflict", 409, "Transaction cannot be undone",
     "Rows have changed since the transaction, or a key that it freed is taken. `conflicts` names "
     "them. Nothing was changed. To restore the other rows, send \"skip_conflicts\": true."},
    {"user_exists", 409, "User exists",
     "The request has `If-None-Match: *`, and a user has this name. Nothing was changed."},
});

static_assert(kKinds.size() ==
              kErrorCodes + static_cast<std::size_t>(HttpProblem::user_exists) + 1);

// A problem with one of these reasons keeps its code.
const auto& reason_kinds() {
  static const auto kinds = std::to_array<ProblemKind>({
      {to_string(ErrorReason::unknown_database), 404, "Unknown database",
       "No database has this name, it has been deleted, or you have no role in it. GET "
       "/v1/databases lists those that you can use, and PUT /v1/databases/{name} creates one."},
      {to_string(ErrorReason::database_exists), 409, "Database exists",
       "Another database has this name. Nothing was changed. Choose another name, or delete that "
       "database first. To make a retry succeed, send an Idempotency-Key with each attempt."},
      {to_string(ErrorReason::database_full), 413, "Database is full",
       "The write would make the database, or the results that it keeps under idempotency keys, "
       "larger than its max_bytes allows. Nothing was applied. Delete "
       "rows, or ask an admin to raise the limit: PATCH /v1/databases/{name}."},
      {to_string(ErrorReason::database_owned), 409, "Database is owned",
       "An exclusive mount is the only writer of this database. Nothing was applied. Write through "
       "that mount, or stop it. If it is gone, run `quorate db release NAME`."},
      {to_string(ErrorReason::database_replaced), 409, "Database was replaced",
       "The database has been restored since its pages were read. Nothing was applied. The "
       "application must open it again."},
      {to_string(ErrorReason::pages_stale), 409, "Pages are stale",
       "The commit was built on other pages than the database has now. Nothing was applied. Fetch "
       "the changed pages, and run the transaction again."},
      {to_string(ErrorReason::not_a_volume), 409, "Not a volume",
       "The database or file is not a volume, or another program has changed it. Nothing was "
       "applied. Only a database without tables can become a volume."},
      {to_string(ErrorReason::database_is_volume), 409, "Database is a volume",
       "The database stores a directory, and only its owner writes to it. Nothing was applied. "
       "Change its files through `quorate run`."},
      {to_string(ErrorReason::volume_not_ready), 409, "Volume is not ready",
       "The volume cannot be moved or restored like this, for example because it has no standby or "
       "no backup. "
       "`detail` names the cause. GET /v1/volumes shows its hosts."},
  });
  return kinds;
}

const ProblemKind* find_reason_kind(std::string_view reason) {
  const auto found = std::ranges::find(reason_kinds(), reason, &ProblemKind::code);
  return found == reason_kinds().end() ? nullptr : &*found;
}

}  // namespace

std::span<const ProblemKind> problem_kinds() {
  return kKinds;
}

const ProblemKind* find_problem_kind(std::string_view code) {
  const auto found = std::ranges::find(kKinds, code, &ProblemKind::code);
  return found == kKinds.end() ? find_reason_kind(code) : &*found;
}

const ProblemKind& kind_of(ErrorCode code) {
  return kKinds[static_cast<std::size_t>(code)];
}

ProblemKind kind_of(const Error& error) {
  const ProblemKind* const of_reason = find_reason_kind(to_string(error.reason));
  ProblemKind kind = of_reason == nullptr ? kind_of(error.code) : *of_reason;
  kind.code = kind_of(error.code).code;
  return kind;
}

const ProblemKind& kind_of(HttpProblem problem) {
  return kKinds[kErrorCodes + static_cast<std::size_t>(problem)];
}

}  // namespace quorate
