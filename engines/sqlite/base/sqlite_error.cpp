#include "engines/sqlite/base/sqlite_error.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <string_view>

#include "base/util/ascii.hpp"
#include "base/util/error_reason.hpp"

namespace quorate {
namespace {

constexpr int kPrimaryCodeMask = 0xff;

std::string describe(ErrorCode code, const std::string& message) {
  switch (code) {
    case ErrorCode::disk_full: return "The database has no room left: " + message + ".";
    case ErrorCode::io_error: return "The database cannot be read or written: " + message + ".";
    case ErrorCode::corrupt:
      return "The database file is damaged or is no database: " + message + ".";
    case ErrorCode::quarantined:
      return "A page of this node's database or state does not match its checksum.";
    case ErrorCode::statement_timeout: return "The statement ran longer than its time limit.";
    default: return message;
  }
}

std::string_view kind_of_constraint(int sqlite_code) {
  switch (sqlite_code) {
    case SQLITE_CONSTRAINT_UNIQUE: return "unique";
    case SQLITE_CONSTRAINT_PRIMARYKEY: return "primary_key";
    case SQLITE_CONSTRAINT_ROWID: return "rowid";
    case SQLITE_CONSTRAINT_NOTNULL: return "not_null";
    case SQLITE_CONSTRAINT_CHECK: return "check";
    case SQLITE_CONSTRAINT_FOREIGNKEY: return "foreign_key";
    case SQLITE_CONSTRAINT_TRIGGER: return "trigger";
    case SQLITE_CONSTRAINT_DATATYPE: return "type";
    default: return "";
  }
}

// SQLite names the columns at the end of its message, if at all: "UNIQUE constraint failed: t.a,
// t.b".
std::optional<FailedConstraint> failed_constraint(int sqlite_code, std::string_view message) {
  FailedConstraint failed{.kind = std::string(kind_of_constraint(sqlite_code))};
  if (failed.kind.empty()) return std::nullopt;
  const std::string_view mark = failed.kind == "type" ? " column " : " constraint failed: ";
  const std::size_t found = message.rfind(mark);
  const bool has_columns =
      failed.kind != "check" && failed.kind != "foreign_key" && failed.kind != "trigger";
  if (!has_columns || found == std::string_view::npos) return failed;
  message.remove_prefix(found + mark.size());
  const std::size_t dot = message.find('.');
  // Instead of columns, it names the index on an expression.
  if (dot == std::string_view::npos) return failed;
  failed.table = message.substr(0, dot);
  const std::string next = ", " + failed.table + '.';
  while (true) {
    message.remove_prefix(failed.table.size() + 1);
    const std::size_t end = std::min(message.find(next), message.size());
    failed.columns.emplace_back(message.substr(0, end));
    if (end == message.size()) return failed;
    message.remove_prefix(end + 2);
  }
}

// SQLite has one result code for most of these, so they can only be told by its fixed wording.
ErrorReason reason_of(int sqlite_code, std::string_view message) {
  if (sqlite_code == SQLITE_MISMATCH) return ErrorReason::datatype_mismatch;
  if ((sqlite_code & kPrimaryCodeMask) != SQLITE_ERROR) return ErrorReason::none;
  if ((message.starts_with("near ") && message.ends_with(": syntax error")) ||
      message == "incomplete input" || message.starts_with("unrecognized token: "))
    return ErrorReason::syntax;
  if (message.starts_with("no such column: ") ||
      (message.starts_with("table ") && message.contains(" has no column named ")))
    return ErrorReason::unknown_column;
  return ErrorReason::none;
}

Error make_error(int sqlite_code, const std::string& message) {
  // SQLite has no code for a header whose schema format it does not know.
  const ErrorCode code =
      message == "unsupported file format" ? ErrorCode::corrupt : error_code_of(sqlite_code);
  return Error{.code = code,
               .message = describe(code, message),
               .constraint = failed_constraint(sqlite_code, message),
               .reason = reason_of(sqlite_code, message)};
}

}  // namespace

ErrorCode error_code_of(int sqlite_code) {
  if (sqlite_code == SQLITE_CORRUPT_VTAB || sqlite_code == SQLITE_CORRUPT_SEQUENCE)
    return ErrorCode::sql_error;
  // See CheckedVfs.
  if (sqlite_code == SQLITE_IOERR_DATA) return ErrorCode::quarantined;
  switch (sqlite_code & kPrimaryCodeMask) {
    case SQLITE_CONSTRAINT: return ErrorCode::constraint_failed;
    case SQLITE_INTERRUPT: return ErrorCode::statement_timeout;
    case SQLITE_AUTH: return ErrorCode::forbidden_sql;
    case SQLITE_TOOBIG:
    case SQLITE_NOMEM: return ErrorCode::limit_exceeded;
    case SQLITE_FULL: return ErrorCode::disk_full;
    case SQLITE_CORRUPT:
    case SQLITE_NOTADB: return ErrorCode::corrupt;
    case SQLITE_BUSY:
    case SQLITE_CANTOPEN:
    case SQLITE_IOERR:
    case SQLITE_NOLFS:
    case SQLITE_PERM:
    case SQLITE_PROTOCOL:
    case SQLITE_READONLY: return ErrorCode::io_error;
    case SQLITE_MISUSE:
    case SQLITE_INTERNAL: return ErrorCode::internal;
    default: return ErrorCode::sql_error;
  }
}

bool is_disk_failure(int sqlite_code) {
  const ErrorCode code = error_code_of(sqlite_code);
  return code == ErrorCode::io_error || code == ErrorCode::disk_full ||
         code == ErrorCode::limit_exceeded;
}

Error last_error(sqlite3* database) {
  return make_error(sqlite3_extended_errcode(database), sqlite3_errmsg(database));
}

Error last_client_error(sqlite3* database) {
  Error error = last_error(database);
  if (error.code != ErrorCode::sql_error) return error;
  const std::string_view message = error.message;
  if (message.contains("may not be modified")) error.code = ErrorCode::forbidden_sql;
  // Other engines have further tables of that name.
  if (message.starts_with("no such ") && to_lower(message).contains(": _cluster_") &&
      error.reason != ErrorReason::unknown_column) {
    return {.code = ErrorCode::forbidden_sql,
            .message = "Names that begin with _cluster_ belong to the cluster."};
  }
  if (message.starts_with("cannot VACUUM")) {
    return {.code = ErrorCode::forbidden_sql,
            .message =
                "VACUUM INTO is not allowed: it writes a file on the server. GET /v1/backup "
                "returns a copy of the database."};
  }
  return error;
}

Error to_error(const SQLite::Exception& exception) {
  return make_error(exception.getExtendedErrorCode() > 0 ? exception.getExtendedErrorCode()
                                                         : exception.getErrorCode(),
                    exception.what());
}

void throw_damage(const std::string& what) {
  throw SQLite::Exception(what, SQLITE_CORRUPT);
}

}  // namespace quorate
