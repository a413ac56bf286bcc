// Looks for signs that a tool which is not known here has migrated the database.
#pragma once

#include <set>
#include <string>

#include "base/sql/sql_lexer.hpp"
#include "clients/cli/migrations/migration.hpp"
#include "clients/cpp/api_client.hpp"

namespace quorate {

// Reads the first rows of each table, except those in `explained`, whose names are in lower case.
// Errors: one of them, or SQLite's user_version, names a migration of the directory; those of the
// server.
Result<void> check_no_foreign_history(ApiClient& server, SqlDialect dialect,
                                      const MigrationDirectory& directory,
                                      const std::set<std::string>& explained);

}  // namespace quorate
