#include "server/remote/shell/shell_commands.hpp"

#include <algorithm>
#include <iomanip>
#include <iostream>
#include <span>
#include <sstream>

#include "server/remote/shell/cluster_table.hpp"
#include "server/remote/shell/database_dump.hpp"
#include "server/remote/shell/import_command.hpp"
#include "server/remote/shell/query_printing.hpp"
#include "server/remote/shell/schema_commands.hpp"
#include "server/remote/shell/shell_input.hpp"

namespace quorate {
namespace {

using Arguments = std::vector<std::string>;

struct ShellCommand {
  std::string_view name;
  std::string_view arguments;
  std::string_view help;
  bool (*run)(SqlShell& shell, const Arguments& given);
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

bool set_switch(const SqlShell& shell, std::string_view name, const Arguments& given, bool& target,
                std::string_view on = "on", std::string_view off = "off") {
  if (given.size() != 1 || (given[0] != on && given[0] != off)) return show_usage(shell, name);
  target = given[0] == on;
  return true;
}

bool command_import(SqlShell& shell, const Arguments& given) {
  if (!shell.is_in_transaction()) return shell.report(run_import(shell.session(), given));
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

bool command_mode(SqlShell& shell, const Arguments& given) {
  const auto format = parse_print_format(given.size() == 1 ? given[0] : "");
  if (!format) return show_usage(shell, ".mode");
  shell.session().print.format = *format;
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

std::span<const ShellCommand> shell_commands() {
  static const std::vector<ShellCommand> all{
      {".tables", "", "List the tables and views",
       [](SqlShell& shell, const Arguments&) {
         return shell.report(show_tables(committed(shell)));
       }},
      {".schema", "[TABLE]", "Show how tables are defined",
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
      {".mode", "table|csv|json|line", "Choose how results are printed", command_mode},
      {".formulas", "escape|keep", "Keep spreadsheets from running exported CSV",
       [](SqlShell& shell, const Arguments& given) {
         bool& escapes = shell.session().print.escapes_formulas;
         return set_switch(shell, ".formulas", given, escapes, "escape", "keep");
       }},
      {".pager", "on|off", "Show long results page by page",
       [](SqlShell& shell, const Arguments& given) {
         return set_switch(shell, ".pager", given, shell.session().output.uses_pager);
       }},
      {".timer", "on|off", "Show how long each statement took",
       [](SqlShell& shell, const Arguments& given) {
         return set_switch(shell, ".timer", given, shell.session().has_timer);
       }},
      {".status", "", "Show the nodes of the cluster", command_status},
      {".help", "", "Show these commands", command_help},
      {".quit", "", "Leave (or Ctrl-D)", [](SqlShell& shell, const Arguments&) {
         shell.end();
         return true;
       }}};
  return all;
}

}  // namespace

bool run_shell_command(SqlShell& shell, const std::string& line) {
  std::istringstream words(line);
  std::string name;
  words >> name;
  Arguments arguments;
  for (std::string word;
       words >> std::ws >> std::quoted(word, words.peek() == '\'' ? '\'' : '"');) {
    arguments.push_back(word);
  }
  const auto command = std::ranges::find(shell_commands(), name, &ShellCommand::name);
  if (command != shell_commands().end()) return command->run(shell, arguments);
  return shell.report(fail(ErrorCode::not_found, "There is no command " + name + ". See .help."));
}

std::vector<std::string> shell_command_names() {
  std::vector<std::string> names;
  for (const ShellCommand& command : shell_commands()) names.emplace_back(command.name);
  return names;
}

}  // namespace quorate
