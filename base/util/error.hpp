// Quorate's only error type. Expected failures travel as Result<T>; exceptions are for start-up and
// bugs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace quorate {

// The outcome of the transaction that failed. `unknown` means that it cannot be determined.
enum class Outcome { not_applied, applied, unknown };

// Each code is documented for users under /problems/{code}. server/http/problem.cpp maps it to an
// HTTP status.
enum class ErrorCode {
  // The API does not accept the request: JSON, types, unknown fields, encoding.
  malformed_request,
  // A documented limit was exceeded: statements, parameters, depth, sizes.
  limit_exceeded,
  // The result has more rows or bytes than allowed.
  result_too_large,
  // The engine cannot compile or run the statement.
  sql_error,
  // The parameters do not match the statement's placeholders.
  parameter_mismatch,
  // Valid SQL that would break replication or isolation: ATTACH, BEGIN, _cluster_*, ...
  forbidden_sql,
  // The user lacks the right to do this.
  not_permitted,
  // UNIQUE, NOT NULL, CHECK or FOREIGN KEY, including deferred ones.
  constraint_failed,
  // An UPDATE or DELETE affected no row.
  version_conflict,
  // The number of rows was not the one in expect_rows.
  row_count_mismatch,
  // The idempotency key was used for a different request.
  idempotency_key_reused,
  // The statement ran longer than its time limit.
  statement_timeout,
  // A queue or connection limit was reached. Retry later.
  overloaded,
  // No leader was found before the deadline.
  no_leader,
  // A node cannot do its part now, for example in dual_write; `node` may name it.
  node_unavailable,
  // dual_write: the data of a node differs from the leader's; `node` names it.
  replica_mismatch,
  // The request's deadline passed.
  deadline_exceeded,
  // The leader changed while the transaction was being committed.
  leadership_lost,
  // min_index was not reached before the deadline.
  stale_read,
  // The disk is full; nothing was written.
  disk_full,
  // The engine or the log failed.
  io_error,
  // Stored data failed a check.
  corrupt,
  // _cluster_meta does not match the configuration.
  identity_mismatch,
  // This node's data is no longer trusted.
  quarantined,
  // No such resource.
  not_found,
  // To change a row, the request must name the row's version.
  precondition_required,
  // The row has a different version, or already exists.
  precondition_failed,
  // The table has no usable version column, so its rows cannot be changed individually.
  version_column_missing,
  // A view, a virtual table, or a table whose rows have no key.
  not_a_table,
  // The database is not replicated by Quorate, and does this by tools of its own.
  not_supported,
  // The process is stopping.
  shutting_down,
  // A bug.
  internal,
};

// Defined in error_reason.hpp, so that a new reason does not recompile everything.
enum class ErrorReason : std::uint8_t;

// The constraint that failed, as far as the database says.
struct FailedConstraint {
  // "unique", "not_null", "check", "foreign_key", "trigger" or "type". Also "primary_key" and
  // "rowid", which only libSQL's clients tell from "unique".
  std::string kind;
  // Both may be empty.
  std::string table = {};
  std::vector<std::string> columns = {};
};

struct Error {
  ErrorCode code = ErrorCode::internal;
  // One or two sentences for a reader who does not know the code.
  std::string message;
  Outcome outcome = Outcome::not_applied;
  // Zero-based index of the failing statement in its transaction.
  std::optional<std::size_t> statement = {};
  // Zero-based index of the failing row in the statement's rows of parameters.
  std::optional<std::size_t> params_index = {};
  // The node that caused the error, if any.
  std::string node = {};
  std::optional<FailedConstraint> constraint = {};
  ErrorReason reason = {};
  // The line of a script or upload that failed, from 1. See name_line().
  std::optional<std::size_t> line = {};
};

template <typename T>
using Result = std::expected<T, Error>;

// For `return fail(...)`: with a new error, an existing one, or that of a failed result.
// They are cold, so the compiler spends little time on the thousands of paths that lead to them.
[[gnu::cold]] std::unexpected<Error> fail(ErrorCode code, std::string message,
                                          Outcome outcome = Outcome::not_applied);
[[gnu::cold]] std::unexpected<Error> fail(const Error& error);
[[gnu::cold]] std::unexpected<Error> fail(Error&& error);
template <typename T>
[[gnu::cold]] std::unexpected<Error> fail(const Result<T>& failed) {
  return fail(failed.error());
}

// Returns the snake_case name that clients see, e.g. "version_conflict".
std::string_view to_string(ErrorCode code);
std::string_view to_string(Outcome outcome);

// Returns true for errors of the database itself rather than of one statement. They fail the whole
// batch, and only they may take a node down.
bool is_database_failure(ErrorCode code);

// Returns true if the fault lies with the server and not the request. HTTP returns 5xx for these.
bool is_server_failure(ErrorCode code);

// Returns true if the same request may succeed later without changes.
bool is_retryable(ErrorCode code);

}  // namespace quorate
