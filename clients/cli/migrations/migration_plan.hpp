// Decides what `quorate migrate` does, from a directory and a history. It reads files, and changes
// nothing.
#pragma once

#include <string>
#include <vector>

#include "clients/cli/migrations/migration_history.hpp"
#include "clients/cli/migrations/migration_script.hpp"

namespace quorate {

struct MigrationOptions {
  SqlDialect dialect = SqlDialect::sqlite;
  // Of files that are not Unicode; may be empty.
  std::string encoding = {};
  Placeholders placeholders = {};
};

struct MigrationStep {
  std::string name;
  std::string digest;
  // The way up. Empty for a step that is only adopted.
  std::string sql = {};
};

struct MigrationPlan {
  // Applied by the other tool, and not yet in Quorate's history.
  std::vector<MigrationStep> adopted;
  std::vector<MigrationStep> pending;
  std::vector<SkippedFile> skipped;
  // What else the user should know.
  std::vector<std::string> notes;
};

// Errors: an applied file has changed, the other tool left a migration unfinished, or a pending
// file is ambiguous or cannot be read.
Result<MigrationPlan> plan_migrations(const MigrationDirectory& directory,
                                      const MigrationHistory& history,
                                      const MigrationOptions& options);

}  // namespace quorate
