// `quorate migrate --dry-run`.
#pragma once

#include <ostream>
#include <vector>

#include "server/remote/client/api_client.hpp"
#include "server/remote/migrations/migration_plan.hpp"

namespace quorate {

// Runs everything as one transaction that is undone, and prints how the schema would differ.
// Errors: those that a real run would have.
Result<void> preview_migrations(ApiClient& server, const std::vector<MigrationStep>& pending,
                                std::ostream& out);

}  // namespace quorate
