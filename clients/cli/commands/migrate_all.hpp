// `quorate migrate --all`.
#pragma once

#include <cstddef>

#include "clients/cli/commands/migration_run.hpp"

namespace quorate {

// Migrates every database but `main` that the user may see, `jobs` at a time, and prints what
// happens and a summary. A failure in one does not stop the others. It keeps no state: each
// database records its own. Returns the exit code.
int migrate_all_databases(ApiClient& server, const MigrationRun& run, std::size_t jobs);

}  // namespace quorate
