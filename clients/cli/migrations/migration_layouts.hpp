// Recognizes which tool laid out a directory, and finds its migrations in that tool's order.
// docs/reference/migrations.md describes the layouts.
#pragma once

#include <string>
#include <vector>

#include "clients/cli/migrations/migration.hpp"
#include "clients/cli/migrations/migration_files.hpp"

namespace quorate {

// Every entry of the directory is either a migration or skipped. Errors: it cannot be read, has no
// migrations, or mixes layouts.
Result<MigrationDirectory> read_migration_directory(const std::string& directory,
                                                    const std::vector<std::string>& left_out,
                                                    const std::string& encoding);

// The readers of the layouts. `top` is the list of the root.

// Plain files, goose, dbmate, golang-migrate and sqlx.
Result<MigrationDirectory> read_flat_layout(MigrationFiles& files, const FileNames& top,
                                            const std::string& encoding);
// Also searches the directories below.
Result<MigrationDirectory> read_flyway_layout(MigrationFiles& files, const FileNames& top);
// A directory for each migration: Prisma, Diesel, and Drizzle from release 1.
Result<MigrationDirectory> read_nested_layout(MigrationFiles& files, const FileNames& top);
// Drizzle with a journal.
Result<MigrationDirectory> read_journal_layout(MigrationFiles& files, const FileNames& top);

inline constexpr const char* kDrizzleJournal = "meta/_journal.json";

// Whether this is the name of a versioned, repeatable or baseline SQL file of Flyway.
bool is_flyway_migration(const std::string& name);

}  // namespace quorate
