#include "clients/cli/commands/database_commands.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "base/files/file.hpp"
#include "base/util/error_reason.hpp"
#include "clients/cli/commands/database_requests.hpp"
#include "clients/cli/commands/diff_commands.hpp"
#include "clients/cli/shell/printing/result_printer.hpp"
#include "clients/cli/terminal/progress.hpp"
#include "clients/cli/terminal/rounded_size.hpp"
#include "clients/cpp/client_command.hpp"
#include "clients/cpp/database_choice.hpp"
#include "clients/cpp/database_export.hpp"
#include "clients/cpp/database_list.hpp"
#include "clients/cpp/import_copy.hpp"
#include "config/setting_values.hpp"
#include "protocol/databases/database_names.hpp"

namespace quorate {
namespace {

constexpr std::string_view kNoLimit = "none";

struct DatabaseFlags : ServerFlags {
  std::string name;
  std::string from;
  std::string at;
  std::string file;
  std::string max_size;
  std::string format = "table";
  bool is_confirmed = false;
  bool is_for_mount = false;
  bool is_forced = false;
};

JsonTree max_bytes_of(const DatabaseFlags& flags) {
  const Parsed<std::size_t> bytes = parse_bytes(flags.max_size);
  return bytes ? JsonTree(*bytes) : JsonTree();
}

// These changes have no idempotency key, so the user has to look.
int report_change_failure(const Error& error) {
  const bool is_open = error.outcome == Outcome::unknown;
  return report_failure(in_terms_of_commands(error) +
                        (is_open ? " `quorate db list` shows whether it took effect." : ""));
}

Result<JsonTree> import_database(DatabaseFlags& flags) {
  if (::access(flags.file.c_str(), R_OK) != 0) return file_error("read", flags.file);
  if (std::error_code ignored; std::filesystem::is_directory(flags.file, ignored))
    return fail(ErrorCode::malformed_request, flags.file + " is a directory.");
  std::optional<ImportCopy> copy;
  if (flags.is_for_mount || !check_no_journal(flags.file)) {
    Result<ImportCopy> made = ImportCopy::of(flags.file, flags.is_for_mount);
    if (!made) return fail(made);
    copy.emplace(std::move(*made));
  }
  const JsonTree limit = max_bytes_of(flags);
  return flags.server.put_file(
      path_of_database(flags.name) + (limit.is_null() ? "" : "?max_bytes=" + limit.dump()),
      copy ? copy->path().string() : flags.file);
}

Result<JsonTree> create_or_fork(DatabaseFlags& flags) {
  JsonTree body = JsonTree::object();
  if (!flags.from.empty()) body["from"] = flags.from;
  if (!flags.at.empty()) body["at"] = point_in_time(flags.at);
  if (const JsonTree limit = max_bytes_of(flags); !limit.is_null()) body["max_bytes"] = limit;
  return flags.server.send("PUT", path_of_database(flags.name), body);
}

int run_db_create(DatabaseFlags& flags) {
  // A read is retried on all nodes, and so finds one that serves.
  if (auto found = flags.server.send("GET", "/v1/databases?limit=1"); !found)
    return report_failure(in_terms_of_commands(found.error()));
  const bool is_empty = flags.from.empty() && flags.file.empty();
  if (!is_empty) flags.server.options.time = kCopyPatience;
  const Result<ListedDatabase> created =
      described_database(flags.file.empty() ? create_or_fork(flags) : import_database(flags));
  if (!created) return report_change_failure(created.error());
  std::cout << "created " << created->name << (is_empty ? "" : ", " + rounded_size(created->bytes))
            << "\n";
  return EXIT_SUCCESS;
}

void print_database_table(const std::vector<ListedDatabase>& databases) {
  TextTable table{.columns = {"name", "size", "limit", "created", "on disk"}};
  for (const ListedDatabase& each : databases) {
    table.rows.push_back(
        {{.text = each.name},
         {.text = rounded_size(each.bytes), .is_number = true},
         {.text = each.max_bytes ? rounded_size(*each.max_bytes) : "", .is_number = true},
         {.text = each.created_at},
         {.text = each.disk_bytes ? rounded_size(*each.disk_bytes) : "", .is_number = true}});
  }
  std::cout << draw(table, 0);
}

int run_db_list(DatabaseFlags& flags) {
  const Result<std::vector<ListedDatabase>> databases = list_databases(
      [&flags](const std::string& path) { return flags.server.send("GET", path + "&disk=true"); });
  if (!databases) return report_failure(in_terms_of_commands(databases.error()));
  if (flags.format == "table") {
    print_database_table(*databases);
    return EXIT_SUCCESS;
  }
  ShellOutput output;
  ResultPrinter printer(output, {.format = *parse_print_format(flags.format)},
                        JsonTree::array({"name", "id", "bytes", "max_bytes", "created_at"}));
  for (const ListedDatabase& each : *databases) {
    const JsonTree limit = each.max_bytes ? JsonTree(*each.max_bytes) : JsonTree();
    const JsonTree created = each.created_at.empty() ? JsonTree() : JsonTree(each.created_at);
    if (!printer.add(JsonTree::array({each.name, each.id, each.bytes, limit, created}))) break;
  }
  const Result<void> printed = printer.finish();
  return printed ? EXIT_SUCCESS : report_failure(printed.error().message);
}

int run_db_limit(DatabaseFlags& flags) {
  const Result<ListedDatabase> changed = described_database(flags.server.send(
      "PATCH", path_of_database(flags.name), {{"max_bytes", max_bytes_of(flags)}}));
  if (!changed) return report_change_failure(changed.error());
  std::cout << changed->name << " has " << rounded_size(changed->bytes) << ", and "
            << (changed->max_bytes ? "a limit of " + rounded_size(*changed->max_bytes) : "no limit")
            << "\n";
  return EXIT_SUCCESS;
}

int run_db_export(DatabaseFlags& flags) {
  const Result<ListedDatabase> found =
      described_database(flags.server.send("GET", path_of_database(flags.name)));
  if (!found) return report_failure(in_terms_of_commands(found.error()));
  flags.server.options.database = flags.name;
  Progress progress("export", found->bytes);
  const Result<std::uint64_t> size = export_database(
      flags.server, flags.file, [&progress](std::uint64_t bytes) { progress.show(bytes); });
  progress.clear();
  if (!size) return report_failure(in_terms_of_commands(size.error()));
  std::cout << "exported " << flags.name << " to " << flags.file << ", " << rounded_size(*size)
            << "\n";
  return EXIT_SUCCESS;
}

bool confirm_deletion(const ListedDatabase& database) {
  return confirm_by_name("This deletes the database " + database.name + " (" +
                             rounded_size(database.bytes) + ") on all nodes.",
                         database.name);
}

int run_db_delete(DatabaseFlags& flags) {
  if (!flags.is_confirmed && ::isatty(STDIN_FILENO) == 0)
    return report_failure("There is no terminal to ask at. Add --yes to delete " + flags.name +
                          ".");
  const Result<ListedDatabase> found =
      described_database(flags.server.send("GET", path_of_database(flags.name)));
  if (!found) return report_failure(in_terms_of_commands(found.error()));
  if (!flags.is_confirmed && !confirm_deletion(*found))
    return report_failure("Nothing was deleted.");
  if (auto deleted = flags.server.send("DELETE", path_of_database(flags.name)); !deleted)
    return report_change_failure(deleted.error());
  std::cout << "deleted " << flags.name << "\n";
  return EXIT_SUCCESS;
}

int run_db_release(DatabaseFlags& flags) {
  flags.server.options.database = flags.name;
  const Result<JsonTree> released =
      flags.server.send("DELETE", flags.is_forced ? "/v1/owner?force=true" : "/v1/owner");
  if (!released) {
    const bool is_owned = released.error().reason == ErrorReason::database_owned;
    return report_failure(
        in_terms_of_commands(released.error()) +
        (is_owned ? " Stop that mount and let its lease run out, or add --force." : ""));
  }
  std::cout << "no mount owns " << flags.name << "\n";
  return EXIT_SUCCESS;
}

std::string size_limit_problem(const std::string& text) {
  const Parsed<std::size_t> bytes = parse_bytes(text);
  return bytes || text == kNoLimit ? "" : bytes.error();
}

void add_database_name(CLI::App& command, DatabaseFlags& flags) {
  command.add_option("name", flags.name, "The database.")
      ->type_name("NAME")
      ->check(database_name_problem)
      ->required();
}

void add_creation_options(CLI::App& command, DatabaseFlags& flags) {
  add_database_name(command, flags);
  CLI::Option* const from = command.add_option("--from", flags.from, "Fork this database.")
                                ->type_name("NAME")
                                ->check(database_name_problem);
  command
      .add_option("--at", flags.at,
                  "With --from: as it was at this index, or at a time such as "
                  "2026-05-01T12:30:00Z. Requires the server's continuous backup.")
      ->type_name("TIME|INDEX")
      ->check(emptiness_problem)
      ->needs(from);
  CLI::Option* const file =
      command.add_option("--file", flags.file, "Import this SQLite file, with its WAL.")
          ->type_name("FILE")
          ->check(emptiness_problem)
          ->excludes(from);
  command
      .add_flag("--for-mount", flags.is_for_mount,
                "With --file: keep its indexes as they are, and accept collations, functions and "
                "modules that only its application has.")
      ->needs(file);
  command
      .add_option("--max-size", flags.max_size,
                  "Refuse writes that would make it larger than this, such as 500MiB.")
      ->type_name("SIZE")
      ->check(size_limit_problem);
}

}  // namespace

void add_database_commands(CLI::App& app, std::function<int()>& chosen) {
  CLI::App& group = *app.add_subcommand("db", "Create, list, compare, export and delete databases");
  group.require_subcommand(1);
  const auto flags = std::make_shared<DatabaseFlags>();
  const auto add = [&](const char* name, const char* description,
                       int (*run)(DatabaseFlags&)) -> CLI::App& {
    return add_client_command(
        group, name, description, chosen, [run, flags] { return run(*flags); }, flags);
  };
  add_creation_options(
      add("create", "Create a database: empty, as a fork of another, or from a SQLite file",
          run_db_create),
      *flags);
  add("list", "List the databases with their sizes", run_db_list)
      .add_option("--format", flags->format, "A table, or exact values as csv or json.")
      ->type_name("FORMAT")
      ->default_str(flags->format)
      ->check(CLI::IsMember({"table", "csv", "json"}));
  CLI::App& limit = add("limit", "Set or remove the size limit of a database", run_db_limit);
  add_database_name(limit, *flags);
  limit.add_option("size", flags->max_size, "Such as 500MiB, or `none`.")
      ->type_name("SIZE")
      ->check(size_limit_problem)
      ->required();
  CLI::App& save = add("export", "Save a database as a SQLite file", run_db_export);
  add_database_name(save, *flags);
  save.add_option("file", flags->file, "The file to create. It must not exist.")
      ->type_name("FILE")
      ->check(emptiness_problem)
      ->required();
  add_diff_commands(group, chosen);

  CLI::App& release =
      add("release", "Free a database of an exclusive mount that is gone", run_db_release);
  add_database_name(release, *flags);
  release.add_flag("--force", flags->is_forced,
                   "Also if that mount is running. It stops at its next write.");
  CLI::App& remove = add("delete", "Delete a database on all nodes", run_db_delete);
  add_database_name(remove, *flags);
  remove.add_flag("--yes", flags->is_confirmed,
                  "Do not ask for a confirmation. Required without a terminal.");
}

}  // namespace quorate
