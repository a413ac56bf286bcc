#include "server/remote/commands/migrate_command.hpp"

#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <vector>

#include "core/text/text_decoder.hpp"
#include "server/remote/client/client_command.hpp"
#include "server/remote/commands/migrate_preview.hpp"
#include "server/remote/migrations/migration_layouts.hpp"
#include "server/remote/migrations/migration_plan.hpp"
#include "server/remote/shell/text_table.hpp"

namespace quorate {
namespace {

constexpr const char* kScriptPath = "/v1/scripts?timeout_ms=60000";

struct MigrateFlags : ServerFlags {
  std::string folder;
  HistoryChoice history;
  std::string encoding;
  std::vector<std::string> left_out;
  std::vector<std::string> placeholders;
  bool is_dry_run = false;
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

void print_notes(const MigrateFlags& flags, const MigrationDirectory& directory,
                 const MigrationPlan& plan) {
  for (const auto& [name, reason] : plan.skipped) {
    // Scripts compare the output for plain files with 1.down.sql beside 1.sql, which was silent in
    // release 0.2.
    constexpr std::string_view kDown = ".down.sql";
    const bool is_expected = directory.layout == MigrationLayout::plain && name.ends_with(kDown) &&
                             std::ranges::count(directory.migrations,
                                                name.substr(0, name.size() - kDown.size()) + ".sql",
                                                &Migration::name) != 0;
    if (is_expected && !flags.is_dry_run && ::isatty(STDERR_FILENO) == 0) continue;
    std::cerr << "quorate: " << on_one_line(name) << " " << reason << ", and is skipped\n";
  }
  for (const std::string& note : plan.notes) std::cerr << "quorate: " << on_one_line(note) << "\n";
}

// Records all of them in one transaction.
Result<void> adopt(MigrateFlags& flags, const MigrationHistory& history,
                   const std::vector<MigrationStep>& steps) {
  std::string script;
  for (const MigrationStep& step : steps) script += sql_to_adopt(history, step.name, step.digest);
  if (!script.empty() && !flags.is_dry_run) {
    if (auto done = flags.server.send_script(kScriptPath, script); !done) return fail(done);
  }
  for (const MigrationStep& step : steps) {
    std::cout << (flags.is_dry_run ? "would adopt " : "adopted ") << step.name << " from "
              << history.tool->table << "\n";
  }
  return {};
}

// The history's row is written with the migration.
int apply(MigrateFlags& flags, const MigrationHistory& history, const MigrationStep& step) {
  const std::string record = sql_to_record(history, step.name, step.digest);
  Result<JsonTree> done = flags.server.send_script(kScriptPath, record + step.sql);
  if (!done && is_reference_failure(done.error())) {
    auto again = flags.server.send_script(kScriptPath, record + kCheckReferencesAtEnd + step.sql);
    // Only the first attempt's error names the line.
    if (again || !is_reference_failure(again.error())) done = std::move(again);
  }
  const char* what = "applied ";
  if (!done) {
    // Another runner may have been faster, or the connection too short.
    const auto now = read_applied(flags.server, history.table);
    const auto former = history.applied.find(step.name);
    if (!now || !now->contains(step.name) ||
        (former != history.applied.end() && former->second == now->at(step.name)))
      return report_failure(step.name + ": " + done.error().message);
    what = "was applied meanwhile: ";
  }
  std::cout << what << step.name << std::endl;
  return EXIT_SUCCESS;
}

int migrate(MigrateFlags& flags) {
  const auto directory = read_migration_directory(flags.folder, flags.left_out);
  if (!directory) return report_failure(directory.error().message);
  const Result<MigrationOptions> options = read_options(flags);
  if (!options) return report_failure(options.error().message);
  const auto history =
      read_migration_history(flags.server, options->dialect, flags.history, *directory);
  if (!history) return report_failure(history.error().message);
  const Result<MigrationPlan> plan = plan_migrations(*directory, *history, *options);
  if (!plan) return report_failure(plan.error().message);
  print_notes(flags, *directory, *plan);
  if (auto adopted = adopt(flags, *history, plan->adopted); !adopted)
    return report_failure(adopted.error().message);
  if (plan->pending.empty()) {
    std::cout << "nothing to apply\n";
    return EXIT_SUCCESS;
  }
  if (flags.is_dry_run) return preview_migrations(flags.server, plan->pending);
  for (const MigrationStep& step : plan->pending) {
    if (const int status = apply(flags, *history, step); status != EXIT_SUCCESS) return status;
  }
  return EXIT_SUCCESS;
}

}  // namespace

void add_migrate_command(CLI::App& app, std::function<int()>& chosen) {
  const auto flags = std::make_shared<MigrateFlags>();
  CLI::App& command = add_client_command(
      app, "migrate", "Bring the schema up to date with a directory of SQL files", chosen,
      [flags] { return migrate(*flags); }, flags);
  command
      .add_option(
          "folder", flags->folder,
          "Numbered .sql files, or the directory of goose, dbmate, golang-migrate, sqlx, Flyway, "
          "Prisma, Diesel, Drizzle, wrangler, sql-migrate or Atlas. Each migration is one "
          "transaction. Down sections and undo files never run.")
      ->type_name("DIR")
      ->required();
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
                  "The encoding of files that are not Unicode, such as windows-1252.")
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
