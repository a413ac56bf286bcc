// `quorate migrate --dry-run`.
#pragma once

#include <vector>

#include "server/remote/client/api_client.hpp"
#include "server/remote/migrations/migration_plan.hpp"

namespace quorate {

// Runs everything as one transaction that is undone, and prints how the schema would differ.
// Returns the exit code.
int preview_migrations(ApiClient& server, const std::vector<MigrationStep>& pending);

}  // namespace quorate
