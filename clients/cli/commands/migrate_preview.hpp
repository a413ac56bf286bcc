// `quorate migrate --dry-run`.
#pragma once

#include <ostream>
#include <vector>

#include "clients/cli/migrations/migration_plan.hpp"
#include "clients/cpp/api_client.hpp"

namespace quorate {

// Runs everything as one transaction that is undone, and prints how the schema would differ.
// Errors: those that a real run would have.
Result<void> preview_migrations(ApiClient& server, const std::vector<MigrationStep>& pending,
                                std::ostream& out);

}  // namespace quorate
