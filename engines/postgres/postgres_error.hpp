// Errors of PostgreSQL as those that clients of Quorate know.
#pragma once

#include <libpq-fe.h>

#include <string_view>

#include "base/util/error.hpp"

namespace quorate {

// The error that a statement ended with.
Error error_of(const PGresult* result);

// The error for a server that cannot be reached, or has ended the connection.
Error lost_connection(const PGconn* connection);

// SQLSTATE of a transaction that has to run again.
inline constexpr const char* kRunAgain = "40001";

// Whether a transaction that ended with this SQLSTATE succeeds if it is run again: somebody else
// has changed the same rows at the same time.
bool is_serialization_failure(std::string_view state);

// SQLSTATE of a result; empty if it has none.
std::string_view state_of(const PGresult* result);

}  // namespace quorate
