// Refuses definitions that SQLite accepts, although statements cannot be compiled any more.
#pragma once

#include <SQLiteCpp/Database.h>

#include <string_view>

#include "engines/sqlite/base/request_limits.hpp"

namespace quorate {

// Must be called after each definition, before Quorate's own SQL looks at the schema. Compiles the
// generated columns within the request's limits, because that SQL has none. Error: limit_exceeded,
// or the guard's refusal. Throws SQLite::Exception.
Result<void> check_compilable(SQLite::Database& database, RequestGuard& guard,
                              std::string_view definition);

}  // namespace quorate
