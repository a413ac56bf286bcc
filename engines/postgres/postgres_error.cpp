#include "engines/postgres/postgres_error.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "base/util/error_reason.hpp"

namespace quorate {
namespace {

// The longest prefix of a SQLSTATE that is listed decides.
constexpr std::array<std::pair<std::string_view, ErrorCode>, 24> kCodes{{
    {"08", ErrorCode::node_unavailable},
    // Bytes for a number, for example.
    {"08P01", ErrorCode::sql_error},
    {"0A", ErrorCode::sql_error},
    {"23", ErrorCode::constraint_failed},
    {"25006", ErrorCode::forbidden_sql},
    {"25001", ErrorCode::forbidden_sql},
    // The connection was closed because it was idle for too long.
    {"25P03", ErrorCode::node_unavailable},
    {"2D000", ErrorCode::forbidden_sql},
    {"40", ErrorCode::overloaded},
    {"42501", ErrorCode::not_permitted},
    {"53", ErrorCode::overloaded},
    {"53100", ErrorCode::disk_full},
    {"54", ErrorCode::limit_exceeded},
    {"55P03", ErrorCode::overloaded},
    {"57014", ErrorCode::statement_timeout},
    {"57P01", ErrorCode::node_unavailable},
    {"57P02", ErrorCode::node_unavailable},
    {"57P03", ErrorCode::node_unavailable},
    {"57P05", ErrorCode::node_unavailable},
    {"58", ErrorCode::io_error},
    {"P0001", ErrorCode::constraint_failed},
    {"XX001", ErrorCode::corrupt},
    {"XX002", ErrorCode::corrupt},
    {"", ErrorCode::sql_error},
}};

constexpr std::array<std::pair<std::string_view, std::string_view>, 7> kConstraints{{
    // ON DELETE RESTRICT, since PostgreSQL 18.
    {"23001", "foreign_key"},
    {"23502", "not_null"},
    {"23503", "foreign_key"},
    {"23505", "unique"},
    {"23514", "check"},
    {"23P01", "unique"},
    {"P0001", "trigger"},
}};

// Citus reports a worker that is lost during a statement or a commit as an internal error, from
// these functions.
constexpr std::array<std::string_view, 6> kLostWorkerFunctions{
    "ReportResultError",
    "CheckRemoteTransactionsHealth",
    "MarkRemoteTransactionFailed",
    "FinishRemoteTransactionPrepare",
    "ErrorIfPostCommitFailedShardPlacements",
    "ScheduleNextPlacementExecution"};

std::string field(const PGresult* result, int code) {
  const char* const text = PQresultErrorField(result, code);
  return text == nullptr ? "" : text;
}

bool is_lost_worker(const PGresult* result) {
  const std::string_view state = state_of(result);
  if (state == "58030") return field(result, PG_DIAG_SOURCE_FILE) == "multi_copy.c";
  return state == "XX000" &&
         std::ranges::count(kLostWorkerFunctions, field(result, PG_DIAG_SOURCE_FUNCTION)) != 0;
}

// Of a key, only the detail has the columns: "Key (a, b)=(1, 2) already exists."
std::vector<std::string> columns_of(const PGresult* result) {
  if (std::string column = field(result, PG_DIAG_COLUMN_NAME); !column.empty()) return {column};
  const std::string detail = field(result, PG_DIAG_MESSAGE_DETAIL);
  const std::size_t begin = detail.find('(') + 1;
  const std::size_t end = detail.find(")=");
  std::vector<std::string> columns;
  if (begin == 0 || end == std::string::npos) return columns;
  for (std::size_t at = begin; at < end;) {
    const std::size_t next = std::min(detail.find(", ", at), end);
    columns.push_back(detail.substr(at, next - at));
    at = next + 2;
  }
  return columns;
}

std::optional<FailedConstraint> failed_constraint(const PGresult* result) {
  const auto* const found = std::ranges::find(
      kConstraints, state_of(result), &std::pair<std::string_view, std::string_view>::first);
  if (found == kConstraints.end()) return std::nullopt;
  return FailedConstraint{.kind = std::string(found->second),
                          .table = field(result, PG_DIAG_TABLE_NAME),
                          .columns = columns_of(result)};
}

ErrorReason reason_of_state(const PGresult* result) {
  const std::string_view state = state_of(result);
  if (state == "42703") return ErrorReason::unknown_column;
  if (state != "42601") return ErrorReason::none;
  const std::string function = field(result, PG_DIAG_SOURCE_FUNCTION);
  if (function == "exec_parse_message") return ErrorReason::several_statements;
  return function == "scanner_yyerror" ? ErrorReason::syntax : ErrorReason::none;
}

std::string one_line(std::string text) {
  std::erase(text, '\t');
  std::ranges::replace(text, '\n', ' ');
  while (text.ends_with(' ')) text.pop_back();
  return text;
}

void add_sentence(std::string& message, const char* more) {
  if (more == nullptr || *more == '\0') return;
  if (!message.ends_with('.')) message += '.';
  message.append(1, ' ').append(more);
}

}  // namespace

std::string_view state_of(const PGresult* result) {
  const char* const state = PQresultErrorField(result, PG_DIAG_SQLSTATE);
  return state == nullptr ? std::string_view() : state;
}

bool is_serialization_failure(std::string_view state) {
  return state == kRunAgain || state == "40P01";
}

Error error_of(const PGresult* result) {
  const std::string_view state = state_of(result);
  std::size_t best = 0;
  Error error{.code = ErrorCode::sql_error, .reason = reason_of_state(result)};
  for (const auto& [prefix, code] : kCodes) {
    if (!state.starts_with(prefix) || prefix.size() < best) continue;
    best = prefix.size();
    error.code = code;
  }
  // A pooler says this whatever has happened to its server. PostgreSQL's own errors name a
  // function.
  if (state == "08P01" && PQresultErrorField(result, PG_DIAG_SOURCE_FUNCTION) == nullptr)
    error.code = ErrorCode::node_unavailable;
  if (is_lost_worker(result)) error.code = ErrorCode::node_unavailable;
  if (is_serialization_failure(state)) {
    error.message = "Others changed the same rows at the same time. Retry.";
    return error;
  }
  // Another session has just stored an outcome under the same key. It will be found.
  const char* const constraint = PQresultErrorField(result, PG_DIAG_CONSTRAINT_NAME);
  if (constraint != nullptr && std::string_view(constraint) == "_cluster_keys_pkey") {
    error.code = ErrorCode::overloaded;
    error.message = "A request with the same Idempotency-Key has just been served. Retry.";
    return error;
  }
  const char* const primary = PQresultErrorField(result, PG_DIAG_MESSAGE_PRIMARY);
  error.message = one_line(primary == nullptr ? PQresultErrorMessage(result) : primary);
  add_sentence(error.message, PQresultErrorField(result, PG_DIAG_MESSAGE_DETAIL));
  add_sentence(error.message, PQresultErrorField(result, PG_DIAG_MESSAGE_HINT));
  error.constraint = failed_constraint(result);
  return error;
}

Error lost_connection(const PGconn* connection) {
  return {.code = ErrorCode::node_unavailable,
          .message = "PostgreSQL cannot be used: " + one_line(PQerrorMessage(connection))};
}

}  // namespace quorate
