#include "clients/cli/shell/shell_commands.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <iomanip>
#include <iostream>
#include <span>

#include "base/util/whole_number.hpp"
#include "clients/cli/shell/command_words.hpp"
#include "clients/cli/shell/files/database_dump.hpp"
#include "clients/cli/shell/import_command.hpp"
#include "clients/cli/shell/schema_commands.hpp"
#include "clients/cli/shell/session/query_printing.hpp"
#include "clients/cli/shell/shell_input.hpp"
#include "clients/cli/status/cluster_table.hpp"

namespace quorate {
namespace {

using Arguments = std::vector<std::string>;

struct ShellCommand {
  std::string_view name;
  std::string_view arguments;
  std::string_view help;
  bool (*run)(SqlShell& shell, const Arguments& given);
  Arguments (*split)(std::string_view text) = split_names;
};

std::span<const ShellCommand> shell_commands();

bool show_usage(const SqlShell& shell, std::string_view name) {
  const ShellCommand& command = *std::ranges::find(shell_commands(), name, &ShellCommand::name);
  return shell.report(fail(ErrorCode::malformed_request,
                           "Usage: " + std::string(name) + " " + std::string(command.arguments)));
}

// For commands that read outside of the transaction.
ShellSession& committed(const SqlShell& shell) {
  if (shell.is_in_transaction())
    std::cerr << "This leaves out the changes of the open transaction.\n";
  return shell.session();
}

std::string first_of(const Arguments& given) {
  return given.empty() ? "" : given[0];
}

template <typename Switch>
bool set_switch(const SqlShell& shell, std::string_view name, const Arguments& given,
                Switch& target) {
  const std::optional<bool> is_on = given.size() == 1 ? parse_switch(given[0]) : std::nullopt;
  if (!is_on) return show_usage(shell, name);
  target = is_on == true;
  return true;
}

bool command_import(SqlShell& shell, const Arguments& given) {
  if (!shell.is_in_transaction()) return run_import(shell, given);
  return shell.report(
      fail(ErrorCode::sql_error,
           ".import commits rows as it goes, so it cannot be part of a transaction."));
}

bool command_read(SqlShell& shell, const Arguments& given) {
  if (given.size() == 1) return run_file(shell, given[0], shell.session().encoding);
  if (given.size() == 3 && given[0] == "--encoding") return run_file(shell, given[2], given[1]);
  if (given.size() == 3 && given[1] == "--encoding") return run_file(shell, given[0], given[2]);
  return show_usage(shell, ".read");
}

bool command_output(SqlShell& shell, const Arguments& given) {
  if (given.size() > 1) return show_usage(shell, ".output");
  const std::string path = first_of(given);
  return shell.report(shell.session().output.redirect(path == "stdout" ? "" : path));
}

bool command_once(SqlShell& shell, const Arguments& given) {
  // The sqlite3 shell has options here, and pipes.
  if (given.size() != 1 || given[0].starts_with('-') || given[0].starts_with('|'))
    return show_usage(shell, ".once");
  return shell.report(shell.session().output.redirect(given[0], true));
}

bool command_mode(SqlShell& shell, const Arguments& given) {
  PrintOptions& options = shell.session().print;
  if (given.size() > 1) return show_usage(shell, ".mode");
  if (given.size() == 1) return shell.report(set_mode(options, given[0]));
  std::cout << "current output mode: "
            << print_format_names().at(static_cast<std::size_t>(options.format)) << "\n";
  return true;
}

bool command_nullvalue(SqlShell& shell, const Arguments& given) {
  if (given.size() != 1) return show_usage(shell, ".nullvalue");
  shell.session().print.null_text = given[0];
  return true;
}

bool command_separator(SqlShell& shell, const Arguments& given) {
  if (given.empty() || given.size() > 2) return show_usage(shell, ".separator");
  return shell.report(set_separators(shell.session().print, given));
}

bool command_formulas(SqlShell& shell, const Arguments& given) {
  if (given != Arguments{"escape"} && given != Arguments{"keep"})
    return show_usage(shell, ".formulas");
  shell.session().print.escapes_formulas = given[0] == "escape";
  return true;
}

bool command_print(SqlShell& shell, const Arguments& given) {
  return shell.report(print_text(shell.session(), fmt::format("{}\n", fmt::join(given, " "))));
}

bool command_bail(SqlShell& shell, const Arguments& given) {
  bool stops = true;
  if (!set_switch(shell, ".bail", given, stops)) return false;
  return stops || shell.report(fail(ErrorCode::malformed_request,
                                    "A script always stops at its first error."));
}

bool command_exit(SqlShell& shell, const Arguments& given) {
  const auto status = whole_number<std::uint8_t>(given.empty() ? "0" : given[0]);
  if (!status || given.size() > 1) return show_usage(shell, ".exit");
  shell.session().exit_status = *status;
  return true;
}

bool command_status(SqlShell& shell, const Arguments&) {
  ShellSession& session = shell.session();
  const Result<JsonTree> cluster = session.server.send("GET", "/v1/cluster");
  if (!cluster) return shell.report(fail(cluster));
  session.output.write(draw_cluster(*cluster, session.output.width()));
  return shell.report(session.output.end_result());
}

bool command_help(SqlShell&, const Arguments&) {
  for (const ShellCommand& each : shell_commands()) {
    std::cout << std::left << std::setw(30)
              << std::string(each.name) + " " + std::string(each.arguments) << each.help << "\n";
  }
  std::cout << "Everything else is SQL, and ends with a semicolon.\n";
  return true;
}

constexpr auto kShellCommands = std::to_array<ShellCommand>(
    {{".databases", "", "List the databases",
      [](SqlShell& shell, const Arguments&) {
        return shell.report(show_databases(shell.session()));
      }},
     {".tables", "[PATTERN]", "List the tables and views",
      [](SqlShell& shell, const Arguments& given) {
        return shell.report(show_tables(committed(shell), first_of(given)));
      }},
     {".schema", "[TABLE]", "Show the schema",
      [](SqlShell& shell, const Arguments& given) {
        return shell.report(show_schema(committed(shell), first_of(given)));
      }},
     {".indexes", "[TABLE]", "List the indexes",
      [](SqlShell& shell, const Arguments& given) {
        return shell.report(show_indexes(committed(shell), first_of(given)));
      }},
     {".import", "[OPTIONS] FILE TABLE", "Insert a CSV file; see .import --help", command_import},
     {".read", "[--encoding NAME] FILE", "Run the SQL in a file", command_read},
     {".dump", "[TABLE...]", "Print the database or some tables as SQL",
      [](SqlShell& shell, const Arguments& given) {
        return shell.report(dump_database(committed(shell), given));
      }},
     {".output", "[FILE]", "Write results to a file, or stop doing so", command_output},
     {".once", "FILE", "Write the next result to a file", command_once},
     {".mode", "[MODE]", "table, box, column, markdown, list, tabs, quote, csv, json or line",
      command_mode},
     {".headers", "on|off", "Print the names of the columns",
      [](SqlShell& shell, const Arguments& given) {
        return set_switch(shell, ".headers", given, shell.session().print.has_headers);
      }},
     {".nullvalue", "TEXT", "Print this for NULL", command_nullvalue, split_texts},
     {".separator", "COLUMN [ROW]", "Set the separators of list, tabs, quote and csv",
      command_separator, split_texts},
     {".width", "[N...]", "Set the minimum widths of columns; -N aligns right",
      [](SqlShell& shell, const Arguments& given) {
        return shell.report(set_widths(shell.session().print, given));
      }},
     {".formulas", "escape|keep", "Keep spreadsheets from running exported CSV", command_formulas},
     {".pager", "on|off", "Show long results page by page",
      [](SqlShell& shell, const Arguments& given) {
        return set_switch(shell, ".pager", given, shell.session().output.uses_pager);
      }},
     {".timer", "on|off", "Show how long each statement took",
      [](SqlShell& shell, const Arguments& given) {
        return set_switch(shell, ".timer", given, shell.session().has_timer);
      }},
     {".print", "TEXT...", "Print a line", command_print, split_texts},
     {".bail", "on", "Stop a script at its first error, as always", command_bail},
     {".status", "", "Show the nodes of the cluster", command_status},
     {".help", "", "Show these commands", command_help},
     {".exit", "[CODE]", "End the program with this exit code", command_exit},
     {".quit", "", "Leave (or Ctrl-D)", [](SqlShell& shell, const Arguments&) {
        shell.end();
        return true;
      }}});

std::span<const ShellCommand> shell_commands() {
  return kShellCommands;
}

// What replaces the commands of the sqlite3 shell that work on a local file.
std::string_view advice_for_unknown(std::string_view name) {
  if (name == ".open") return "Choose a database with quorate sql --database NAME.";
  if (name == ".backup" || name == ".save" || name == ".clone")
    return "Use quorate db export NAME FILE.";
  return name == ".restore" ? "Use quorate db create NAME --file FILE." : "See .help.";
}

}  // namespace

bool run_shell_command(SqlShell& shell, std::string_view line) {
  std::string_view name = line.substr(0, line.find_first_of(" \t\r\n;"));
  const std::string_view rest = line.substr(name.size());
  if (name == ".indices") name = ".indexes";
  const auto is_meant = [name](const ShellCommand& each) { return each.name.starts_with(name); };
  if (std::ranges::count_if(kShellCommands, is_meant) != 1) {
    return shell.report(fail(ErrorCode::not_found, fmt::format("There is no command {}. {}", name,
                                                               advice_for_unknown(name))));
  }
  const ShellCommand& command = *std::ranges::find_if(kShellCommands, is_meant);
  return command.run(shell, command.split(rest));
}

std::vector<std::string> shell_command_names() {
  std::vector<std::string> names;
  for (const ShellCommand& command : shell_commands()) names.emplace_back(command.name);
  return names;
}

}  // namespace quorate
