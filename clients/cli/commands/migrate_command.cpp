#include "clients/cli/commands/migrate_command.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <vector>

#include "base/text/text_decoder.hpp"
#include "clients/cli/commands/migrate_all.hpp"
#include "clients/cli/migrations/migration_layouts.hpp"
#include "clients/cli/migrations/migration_plan.hpp"
#include "clients/cli/terminal/text_table.hpp"
#include "clients/cpp/client_command.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMostMigrationJobs = 64;

struct MigrateFlags : ServerFlags {
  std::string folder;
  HistoryChoice history;
  std::string encoding;
  std::vector<std::string> left_out;
  std::vector<std::string> placeholders;
  bool is_dry_run = false;
  bool is_for_all = false;
  std::size_t jobs = 4;
};

Result<SqlDialect> find_dialect(MigrateFlags& flags) {
  const auto cluster = flags.server.send("GET", "/v1/cluster");
  if (!cluster) return fail(cluster);
  const auto is_postgres = [](const JsonTree& node) {
    return node.value("engine", "") == "postgres";
  };
  const JsonTree nodes = cluster->value("nodes", JsonTree::array());
  return std::any_of(nodes.begin(), nodes.end(), is_postgres) ? SqlDialect::postgres
                                                              : SqlDialect::sqlite;
}

Result<MigrationOptions> read_options(MigrateFlags& flags) {
  if (auto known = TextDecoder::create({.encoding = flags.encoding}); !known) return fail(known);
  MigrationOptions options{.encoding = flags.encoding};
  for (const std::string& placeholder : flags.placeholders) {
    const std::size_t sign = placeholder.find('=');
    if (sign == std::string::npos)
      return fail(ErrorCode::malformed_request, "--placeholder must be NAME=VALUE.");
    options.placeholders[placeholder.substr(0, sign)] = placeholder.substr(sign + 1);
  }
  const Result<SqlDialect> dialect = find_dialect(flags);
  if (!dialect) return fail(dialect);
  options.dialect = *dialect;
  return options;
}

int migrate(MigrateFlags& flags) {
  if (flags.is_for_all && flags.is_database_explicit)
    return report_failure("Give either --all or --database.");
  auto directory = read_migration_directory(flags.folder, flags.left_out, flags.encoding);
  if (!directory) return report_failure(directory.error().message);
  const Result<MigrationOptions> options = read_options(flags);
  if (!options) return report_failure(options.error().message);
  const MigrationRun run{.directory = std::move(*directory),
                         .options = *options,
                         .history = flags.history,
                         .is_dry_run = flags.is_dry_run};
  if (flags.is_for_all) return migrate_all_databases(flags.server, run, flags.jobs);
  const Result<bool> done =
      migrate_database(flags.server, run, std::cout, [&run](const MigrationPlan& plan) {
        print_skipped_files(run, plan.skipped);
        for (const std::string& note : plan.notes)
          std::cerr << "quorate: " << on_one_line(note) << "\n";
      });
  return done ? EXIT_SUCCESS : report_failure(done.error().message);
}

}  // namespace

void add_migrate_command(CLI::App& app, std::function<int()>& chosen) {
  const auto flags = std::make_shared<MigrateFlags>();
  CLI::App& command = add_data_command(
      app, "migrate", "Bring the schema up to date with a directory of SQL files", chosen,
      [flags] { return migrate(*flags); }, flags);
  command
      .add_option(
          "directory", flags->folder,
          "Numbered .sql files, or the directory of goose, dbmate, golang-migrate, sqlx, Flyway, "
          "Prisma, Diesel, Drizzle, wrangler, sql-migrate or Atlas. Each migration is one "
          "transaction. Down sections and undo files never run.")
      ->type_name("DIR")
      ->required();
  CLI::Option* const all = command.add_flag(
      "--all", flags->is_for_all,
      "Migrate every database except main. A failure in one does not stop the others, and the "
      "next run continues where each one is.");
  command.add_option("--jobs", flags->jobs, "With --all: how many databases at a time.")
      ->type_name("N")
      ->default_str(std::to_string(flags->jobs))
      ->check(CLI::Range(std::size_t{1}, kMostMigrationJobs))
      ->needs(all);
  command.add_flag("--dry-run", flags->is_dry_run,
                   "Only show what would be applied, and how the schema would change.");
  command
      .add_option("--table", flags->history.table,
                  "Keep the history in this table instead of schema_migrations, for example for a "
                  "second application. If another tool wrote it, adopt its history.")
      ->type_name("NAME");
  command
      .add_option("--baseline", flags->history.baseline,
                  "The name or version of the last migration that another tool has applied. It "
                  "and the earlier ones are recorded, and do not run. With `none`, all run.")
      ->type_name("NAME");
  command
      .add_option("--encoding", flags->encoding,
                  "The encoding of files that are not UTF-8, such as windows-1252 or utf-16.")
      ->type_name("NAME");
  command.add_option("--skip", flags->left_out, "Leave this file or directory out. Repeatable.")
      ->type_name("NAME")
      ->allow_extra_args(false);
  command
      .add_option("--placeholder", flags->placeholders,
                  "The value of ${NAME} in Flyway's files. Repeatable.")
      ->type_name("NAME=VALUE")
      ->allow_extra_args(false);
}

}  // namespace quorate
