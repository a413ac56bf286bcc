// The one place that maps SQLite's result codes to Quorate's errors.
#pragma once

#include <SQLiteCpp/Exception.h>

#include <exception>
#include <utility>

#include "base/util/error.hpp"

struct sqlite3;

namespace quorate {

// Maps an extended result code. SQLITE_CORRUPT_VTAB and SQLITE_CORRUPT_SEQUENCE become sql_error,
// because they affect a single table and the rest of the database is sound.
ErrorCode error_code_of(int sqlite_code);

// Returns the connection's last error, with SQLite's own message.
Error last_error(sqlite3* database);
// The same for a statement of a client: what the cluster does not allow becomes forbidden_sql.
Error last_client_error(sqlite3* database);

Error to_error(const SQLite::Exception& exception);

// Whether the result code tells of the disk or the system, and not of what is in a file.
bool is_disk_failure(int sqlite_code);

// Carries an Error through code that throws, up to guarded().
struct ThrownError : std::exception {
  explicit ThrownError(Error given) : error(std::move(given)) {}
  const char* what() const noexcept override { return error.message.c_str(); }
  Error error;
};

template <typename Value>
void throw_if_failed(const Result<Value>& result) {
  if (!result) throw ThrownError(result.error());
}

// Runs the operation and converts exceptions to an Error. Exceptions never leave the engine.
template <typename Operation>
auto guarded(Operation&& operation) -> decltype(operation()) {
  try {
    return std::forward<Operation>(operation)();
  } catch (const SQLite::Exception& exception) {
    return std::unexpected(to_error(exception));
  } catch (const ThrownError& thrown) {
    return std::unexpected(thrown.error);
  } catch (const std::exception& exception) {
    return fail(ErrorCode::internal, std::string("The SQLite engine failed: ") + exception.what());
  }
}

// Throws SQLite::Exception with SQLITE_CORRUPT.
[[noreturn]] void throw_damage(const std::string& what);

}  // namespace quorate
