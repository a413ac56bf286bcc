#include "clients/cli/commands/diff_commands.hpp"

#include <CLI/CLI.hpp>

#include <chrono>
#include <iostream>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "clients/cli/commands/database_requests.hpp"
#include "clients/cli/commands/diff_printer.hpp"
#include "clients/cpp/database_choice.hpp"
#include "clients/cpp/database_list.hpp"

namespace quorate {
namespace {

// The server sends progress several times a second, once its response has begun.
constexpr std::chrono::seconds kMaxDiffSilence{120};
constexpr std::size_t kMaxDiffLineBytes = 256UL * 1024 * 1024;

struct DiffFlags : ServerFlags {
  std::string name;
  // By the names of their query parameters.
  std::map<std::string, std::string> texts;
  std::map<std::string, bool> switches;
  std::vector<std::string> tables;
  std::string format = "text";
};

std::string diff_query(const DiffFlags& flags) {
  std::string query;
  const auto add = [&query](const std::string& name, const std::string& value) {
    if (!value.empty()) query += (query.empty() ? "?" : "&") + name + "=" + url_encoded(value);
  };
  for (const auto& [name, value] : flags.texts) add(name, value);
  for (const auto& [name, is_on] : flags.switches) add(name, is_on ? "true" : "");
  for (const std::string& table : flags.tables) add("table", table);
  return query;
}

std::unexpected<Error> diff_problem(const JsonTree& problem) {
  const bool has_detail = problem.contains("detail") && problem["detail"].is_string();
  return fail(ErrorCode::io_error, has_detail ? problem["detail"].get<std::string>()
                                              : "The response is incomplete, or not Quorate's.");
}

// Returns the outcome if it is the last line.
std::optional<Result<void>> print_diff_line(const std::string& text, DiffPrinter& printer) {
  try {
    const JsonTree line = JsonTree::parse(text);
    if (line.at("type") == "error") return Result<void>(diff_problem(line.at("error")));
    printer.print(line);
    return line.at("type") == "end" ? std::optional(Result<void>()) : std::nullopt;
  } catch (const JsonTree::exception&) {
    return Result<void>(diff_problem({}));
  }
}

Result<void> print_log_or_diff(DiffFlags& flags, bool is_log) {
  // A read is retried on all nodes, and so finds one that serves.
  if (auto found = flags.server.send("GET", path_of_database(flags.name)); !found)
    return fail(found);
  flags.server.options.database = flags.name;
  using Format = DiffPrinter::Format;
  const bool is_sql = flags.switches["undo_sql"];
  DiffPrinter printer(is_sql ? Format::sql : flags.format == "json" ? Format::json : Format::text);
  std::optional<Result<void>> outcome;
  std::string line;
  NodeRequest request{.method = "GET",
                      .path = (is_log ? "/v1/log" : "/v1/diff") + diff_query(flags),
                      .resending = Resending::safe,
                      .time = {},
                      .silence = kMaxDiffSilence};
  request.take_body = [&](std::string_view bytes) {
    for (std::size_t end = bytes.find('\n'); !outcome && end != std::string_view::npos;
         end = bytes.find('\n')) {
      outcome = print_diff_line(std::exchange(line, {}).append(bytes, 0, end), printer);
      bytes.remove_prefix(end + 1);
    }
    line += bytes;
    if (!std::cout.flush()) outcome.emplace(fail(ErrorCode::io_error, "Cannot write the output."));
    return (!outcome || *outcome) && line.size() <= kMaxDiffLineBytes;
  };
  const Result<FetchedResponse> response = flags.server.transfer(request);
  if (!outcome)
    return response ? diff_problem(JsonTree::parse(response->body, nullptr, false))
                    : fail(response);
  if (*outcome && is_log) printer.conclude_log(flags.name);
  if (*outcome && !is_log) printer.conclude_diff();
  if (*outcome && flags.switches["deleted"]) {
    std::cerr << "quorate: --deleted leaves out inserted and changed rows. A row whose key was "
                 "reused counts as changed.\n";
  }
  return *outcome;
}

CLI::Option* add_diff_option(CLI::App& command, DiffFlags& flags, const std::string& name,
                             const char* type, const char* description) {
  return command.add_option("--" + name, flags.texts[name], description)
      ->type_name(type)
      ->check(emptiness_problem);
}

void add_shared_diff_options(CLI::App& command, DiffFlags& flags) {
  command.add_option("name", flags.name, "The database or the volume.")
      ->type_name("NAME")
      ->check(database_name_problem)
      ->required();
  add_diff_option(command, flags, "to", "TIME|INDEX", "The later point. By default, now.");
  command.add_option("--table", flags.tables, "Only this table. May be repeated.")
      ->type_name("TABLE")
      ->allow_extra_args(false)
      ->check(emptiness_problem);
  command.add_flag("--deleted", flags.switches["deleted"], "Only deleted rows and files.");
  command
      .add_option("--format", flags.format,
                  "Text, or json: one object on each line, with exact values.")
      ->type_name("FORMAT")
      ->default_str(flags.format)
      ->check(CLI::IsMember({"text", "json"}));
  command.footer("Requires the cluster's continuous backup, and an admin of the database.");
}

}  // namespace

void add_diff_commands(CLI::App& group, std::function<int()>& chosen) {
  const auto flags = std::make_shared<DiffFlags>();
  const auto runner = [&flags](bool is_log) {
    return [flags, is_log] {
      const Result<void> printed = print_log_or_diff(*flags, is_log);
      return printed ? EXIT_SUCCESS : report_failure(in_terms_of_commands(printed.error()));
    };
  };

  CLI::App& log =
      add_client_command(group, "log", "List commits, with the tables or files that they changed",
                         chosen, runner(true), flags);
  add_diff_option(log, *flags, "from", "TIME|INDEX",
                  "Begin at a time such as 2026-05-01T12:30:00Z, or after this index. By default, "
                  "where the backup begins.");
  add_shared_diff_options(log, *flags);
  add_diff_option(log, *flags, "file", "PATH", "In a volume: only this file or directory.");
  add_diff_option(log, *flags, "limit", "N", "Only the last N commits.");

  CLI::App& compare = add_client_command(
      group, "diff", "Compare two points in time, or print SQL that reverses the difference",
      chosen, runner(false), flags);
  add_diff_option(compare, *flags, "from", "TIME|INDEX",
                  "The earlier point: an index, or a time such as 2026-05-01T12:30:00Z.")
      ->required();
  add_shared_diff_options(compare, *flags);
  add_diff_option(compare, *flags, "file", "PATH",
                  "In a volume: compare the rows of this SQLite file, instead of listing files.");
  add_diff_option(compare, *flags, "limit", "N", "Show N rows of each table. By default, 20.");
  compare
      .add_flag("--undo-sql", flags->switches["undo_sql"],
                "Print SQL that puts back the earlier rows and dropped tables, and keeps later "
                "writes. Run it in the application's own SQLite, or in `quorate sql`.")
      ->excludes("--format");
  compare.add_flag("--skip-conflicts", flags->switches["skip_conflicts"],
                   "With --undo-sql: reverse what has no conflict, and list the rest. Otherwise, a "
                   "conflict changes nothing.");
}

}  // namespace quorate
