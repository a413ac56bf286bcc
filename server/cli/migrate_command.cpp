#include "server/cli/migrate_command.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <iterator>
#include <map>
#include <set>
#include <vector>

#include "core/util/digest.hpp"
#include "core/util/quoting.hpp"
#include "engines/common/value_digest.hpp"
#include "server/client/client_command.hpp"
#include "server/migrations/migration_names.hpp"
#include "server/migrations/migration_sections.hpp"
#include "server/shell/text_table.hpp"

namespace quorate {
namespace {

constexpr const char* kHistory = "schema_migrations";
constexpr const char* kCreateHistory =
    "CREATE TABLE IF NOT EXISTS schema_migrations (name TEXT PRIMARY KEY, digest TEXT NOT NULL, "
    "applied_at TEXT NOT NULL DEFAULT CURRENT_TIMESTAMP); ";
constexpr const char* kSchema =
    "SELECT sql FROM sqlite_schema WHERE sql IS NOT NULL AND name <> 'schema_migrations' "
    "AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\' "
    "ORDER BY name, type";

struct MigrateFlags : ServerFlags {
  std::string folder;
  bool is_dry_run = false;
};

struct Migration {
  std::string name;
  // The whole file, until find_pending() cuts it down to the Up section.
  std::string sql;
  // Of the whole file.
  std::string digest;
};

Result<std::vector<Migration>> read_folder(const std::string& folder) {
  std::vector<Migration> migrations;
  std::error_code failure;
  for (const auto& file : std::filesystem::directory_iterator(folder, failure)) {
    const std::string name = file.path().filename().string();
    // Other tools keep the way back beside each migration.
    if (!name.ends_with(".sql") || name.ends_with(".down.sql")) continue;
    std::ifstream stream(file.path());
    Migration migration{
        .name = name, .sql = {std::istreambuf_iterator<char>(stream), {}}, .digest = {}};
    if (!stream) return fail(ErrorCode::io_error, "Cannot read " + file.path().string() + ".");
    ValueDigest digest;
    digest.add_text(migration.sql);
    migration.digest = to_string(digest.finish());
    migrations.push_back(std::move(migration));
  }
  if (failure)
    return fail(ErrorCode::io_error, "Cannot read " + folder + ": " + failure.message() + ".");
  if (migrations.empty())
    return fail(ErrorCode::not_found, "There are no .sql files in " + folder + ".");
  std::ranges::sort(migrations, {}, &Migration::name);
  return migrations;
}

Result<JsonTree> query(MigrateFlags& flags, const std::string& sql) {
  return flags.server.send("POST", "/v1/query", {{"sql", sql}});
}

// Returns the digests of those that were applied, by name.
Result<std::map<std::string, std::string>> read_history(MigrateFlags& flags) {
  std::map<std::string, std::string> history;
  const auto table = flags.server.send("GET", std::string("/v1/tables/") + kHistory);
  if (!table && table.error().code == ErrorCode::not_found) return history;
  if (!table) return fail(table);
  const auto answer = query(flags, std::string("SELECT name, digest FROM ") + kHistory);
  if (!answer) return fail(answer);
  for (const JsonTree& row : (*answer)["rows"]) history[row[0]] = row[1];
  return history;
}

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

// Removes the files and sections that undo a migration. Error: one of them is ambiguous.
Result<std::vector<Migration>> keep_ways_up(MigrateFlags& flags, std::vector<Migration> files,
                                            const std::vector<std::string>& names) {
  if (files.empty()) return files;
  const Result<SqlDialect> dialect = find_dialect(flags);
  if (!dialect) return fail(dialect);
  std::vector<Migration> kept;
  for (Migration& file : files) {
    const auto refuse = [&file](const Error& error) {
      return fail(error.code, file.name + ": " + error.message + " Nothing was applied.");
    };
    const Result<bool> is_down = is_down_file(file.name, names);
    if (!is_down) return refuse(is_down.error());
    if (*is_down) {
      std::cerr << "quorate: " << file.name << " undoes a migration, and is skipped\n";
      continue;
    }
    Result<std::string> sql = up_section(file.sql, *dialect);
    if (!sql) return refuse(sql.error());
    file.sql = std::move(*sql);
    kept.push_back(std::move(file));
  }
  return kept;
}

// Returns what has not been applied yet. Errors: a file has changed since, or is ambiguous.
Result<std::vector<Migration>> find_pending(MigrateFlags& flags) {
  Result<std::vector<Migration>> migrations = read_folder(flags.folder);
  if (!migrations) return migrations;
  auto history = read_history(flags);
  if (!history) return fail(history);
  std::vector<Migration> pending;
  std::vector<std::string> names;
  for (Migration& migration : *migrations) {
    names.push_back(migration.name);
    const auto applied = history->find(migration.name);
    if (applied == history->end()) {
      pending.push_back(std::move(migration));
      continue;
    }
    if (applied->second != migration.digest) {
      return fail(ErrorCode::malformed_request,
                  migration.name +
                      " was applied, and has changed since. Take the change back, and "
                      "write a new migration.");
    }
    history->erase(applied);
  }
  for (const auto& [name, digest] : *history)
    std::cerr << "quorate: " << name << " was applied, but is not in " << flags.folder << "\n";
  return keep_ways_up(flags, std::move(pending), names);
}

// The history's row is written with the migration, and can only be written once. So of several
// runners, one applies each migration.
std::string script_of(const Migration& migration) {
  return std::string(kCreateHistory) + "INSERT INTO " + kHistory + " (name, digest) VALUES (" +
         quoted_text(migration.name) + ", " + quoted_text(migration.digest) + "); " + migration.sql;
}

int apply(MigrateFlags& flags, const Migration& migration) {
  const Result<JsonTree> done =
      flags.server.send_script("/v1/scripts?timeout_ms=60000", script_of(migration));
  const char* what = "applied ";
  if (!done) {
    // Another runner may have been faster, or the connection too short.
    const auto history = read_history(flags);
    if (!history || !history->contains(migration.name))
      return report_failure(migration.name + ": " + done.error().message);
    what = "was applied meanwhile: ";
  }
  std::cout << what << migration.name << std::endl;
  return EXIT_SUCCESS;
}

std::set<std::string> statements_in(const JsonTree& rows) {
  std::set<std::string> statements;
  for (const JsonTree& row : rows) statements.insert(row[0].get<std::string>());
  return statements;
}

// The server counts lines from the beginning of the whole script.
std::string in_file(const std::string& message, const std::vector<Migration>& migrations) {
  constexpr std::string_view kLine = "Line ";
  if (!message.starts_with(kLine)) return message;
  std::size_t line = std::strtoul(message.c_str() + kLine.size(), nullptr, 10);
  for (const Migration& migration : migrations) {
    const auto lines = static_cast<std::size_t>(std::ranges::count(migration.sql, '\n')) + 1;
    if (line <= lines) {
      return migration.name + ": Line " + std::to_string(line) +
             message.substr(std::min(message.find(':'), message.size()));
    }
    line -= lines;
  }
  return message;
}

// Runs everything as one transaction that is undone, and prints how the schema would differ.
int try_all(MigrateFlags& flags, const std::vector<Migration>& pending) {
  const Result<JsonTree> before = query(flags, kSchema);
  if (!before) return report_failure(before.error().message);
  std::string script;
  for (const Migration& migration : pending) {
    std::cout << "would apply " << migration.name << "\n";
    script += migration.sql + "\n;";
  }
  const auto after = flags.server.send_script("/v1/scripts?dry_run=true",
                                              script + "PRAGMA foreign_key_check; " + kSchema);
  if (!after) return report_failure(in_file(after.error().message, pending));
  const JsonTree& results = (*after)["results"];
  const std::set<std::string> former = statements_in((*before)["rows"]);
  const std::set<std::string> now = statements_in(results.back()["rows"]);
  for (const std::string& sql : former) {
    if (!now.contains(sql)) std::cout << "- " << on_lines(sql) << "\n";
  }
  for (const std::string& sql : now) {
    if (!former.contains(sql)) std::cout << "+ " << on_lines(sql) << "\n";
  }
  const JsonTree& violations = results[results.size() - 2];
  if (!violations.contains("rows") || violations["rows"].empty()) return EXIT_SUCCESS;
  return report_failure("A row of " + violations["rows"][0][0].get<std::string>() +
                        " would refer to a missing one of " +
                        violations["rows"][0][2].get<std::string>() + ".");
}

int migrate(MigrateFlags& flags) {
  const Result<std::vector<Migration>> pending = find_pending(flags);
  if (!pending) return report_failure(pending.error().message);
  if (pending->empty()) std::cout << "nothing to apply\n";
  if (flags.is_dry_run) return pending->empty() ? EXIT_SUCCESS : try_all(flags, *pending);
  for (const Migration& migration : *pending) {
    if (const int status = apply(flags, migration); status != EXIT_SUCCESS) return status;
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
          "Its .sql files are applied in the order of their names, each as one transaction. "
          "The table schema_migrations keeps which ones were. Down sections and undo files "
          "never run.")
      ->type_name("DIR")
      ->required();
  command.add_flag("--dry-run", flags->is_dry_run,
                   "Only show what would be applied, and how the schema would change.");
}

}  // namespace quorate
