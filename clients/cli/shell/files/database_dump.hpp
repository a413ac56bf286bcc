// .dump: prints a SQLite database as SQL, in the form that the sqlite3 shell has for it.
#pragma once

#include <string>
#include <vector>

#include "clients/cli/shell/session/shell_session.hpp"

namespace quorate {

// Prints the tables with their indexes and triggers, or everything if none is named. All rows come
// from one streamed query, so they are of one moment and take no memory. A dump that fails has no
// COMMIT, so it loads nothing.
Result<void> dump_database(ShellSession& session, const std::vector<std::string>& tables);

}  // namespace quorate
