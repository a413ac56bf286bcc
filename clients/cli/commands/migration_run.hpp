// Brings one database up to date with a directory of migrations.
#pragma once

#include <functional>
#include <ostream>

#include "clients/cli/migrations/migration_plan.hpp"
#include "clients/cpp/api_client.hpp"

namespace quorate {

// What is the same for every database.
struct MigrationRun {
  MigrationDirectory directory;
  MigrationOptions options;
  HistoryChoice history;
  bool is_dry_run = false;
};

// Migrates the client's database, and writes a line to `out` for each step. `on_plan` is called
// before anything is changed. Returns false if the database was up to date. Blocks. Several threads
// may share `run`. After an error, the steps that were written to `out` stay applied.
Result<bool> migrate_database(ApiClient& server, const MigrationRun& run, std::ostream& out,
                              const std::function<void(const MigrationPlan&)>& on_plan);

// Names the files that are left out, on standard error.
void print_skipped_files(const MigrationRun& run, const std::vector<SkippedFile>& skipped);

}  // namespace quorate
