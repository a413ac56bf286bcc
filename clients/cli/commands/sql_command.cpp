#include "clients/cli/commands/sql_command.hpp"

#include <signal.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <clocale>
#include <csignal>
#include <cstdlib>
#include <iostream>
#include <memory>

#include "clients/cli/shell/shell_input.hpp"
#include "clients/cli/shell/sql_completion.hpp"
#include "clients/cli/terminal/line_editor.hpp"
#include "clients/cpp/client_command.hpp"
#include "clients/cpp/database_list.hpp"
#include "protocol/databases/database_names.hpp"

namespace quorate {
namespace {

struct SqlFlags : ServerFlags {
  std::string sql;
  std::string format = "table";
  std::string formulas = "keep";
  std::string encoding;
};

std::atomic<bool>* cancelled = nullptr;
volatile std::sig_atomic_t last_signal = 0;

// Lets the signal cancel the request, so that the shell can say what was applied.
void cancel_on(int signal, std::atomic<bool>& is_cancelled) {
  cancelled = &is_cancelled;
  struct sigaction action{};
  ::sigaction(signal, nullptr, &action);
  // A job in the background, or under nohup, must go on.
  if (action.sa_handler == SIG_IGN && (signal != SIGINT || ::isatty(STDIN_FILENO) == 0)) return;
  action.sa_handler = [](int received) {
    last_signal = received;
    *cancelled = true;
  };
  // Without SA_RESTART, it also ends the line that is being typed.
  ::sigaction(signal, &action, nullptr);
}

std::string history_file() {
  const char* const home = std::getenv("HOME");
  return home == nullptr ? "" : std::string(home) + "/.quorate_history";
}

int talk(ApiClient& server, SqlShell& shell) {
  std::cout << "Connected to " << server.url_of("")
            << ". SQL ends with a semicolon; .help shows more." << std::endl;
  SqlCompletion completion(shell);
  LineEditor editor(history_file(),
                    [&completion](std::string_view text) { return completion.complete(text); });
  shell.session().output.uses_pager = true;
  shell.session().confirm = [&](const std::string& question) {
    return editor.confirm(question, server.is_cancelled);
  };
  while (!shell.has_ended()) {
    const std::optional<std::string> line = editor.read(shell.prompt(), server.is_cancelled);
    if (server.is_cancelled) {
      shell.cancel();
      // Ctrl-C may come right after the end of a line.
      std::cout << (line ? "cancelled\n" : "\n");
    } else if (!line) {
      std::cout << "\n";
      break;
    } else {
      shell.take_line(*line);
      if (!shell.is_in_statement()) completion.forget_names();
    }
  }
  return shell.session().exit_status.value_or(EXIT_SUCCESS);
}

int run_script(SqlShell& shell, const std::string& sql) {
  if (!(sql.empty() ? run_standard_input(shell) : run_text(shell, sql))) return EXIT_FAILURE;
  if (std::cout.flush()) return shell.session().exit_status.value_or(EXIT_SUCCESS);
  return report_failure("The result cannot be written.");
}

// Tells the named database from all others, also from an earlier one of the same name.
Result<std::string> identity_of_data(ApiClient& server, const JsonTree& cluster) {
  std::string cluster_id = to_text(cluster.value("cluster_id", JsonTree(server.url())));
  const std::string& name = server.options.database;
  if (!is_catalog_name(name)) return cluster_id;
  const auto database = described_database(server.send("GET", path_of_database(name)));
  if (!database) return fail(database);
  return cluster_id + "/" + database->id;
}

int run_sql(SqlFlags& flags) {
  // For the width of characters.
  std::setlocale(LC_CTYPE, "C.UTF-8");
  const Result<JsonTree> cluster = flags.server.learn_nodes();
  if (!cluster) return report_failure(cluster.error().message);
  const Result<std::string> identity = identity_of_data(flags.server, *cluster);
  if (!identity) return report_failure(identity.error().message);
  const JsonTree& nodes = (*cluster)["nodes"];
  const bool is_postgres = !nodes.empty() && nodes[0].value("engine", "") == "postgres";
  const bool is_interactive = flags.sql.empty() && ::isatty(STDIN_FILENO) != 0;
  ShellSession session{.server = flags.server,
                       .dialect = is_postgres ? SqlDialect::postgres : SqlDialect::sqlite,
                       .identity = *identity,
                       .encoding = flags.encoding,
                       .print = {.format = *parse_print_format(flags.format),
                                 .escapes_formulas = flags.formulas == "escape"}};
  SqlShell shell(session, is_interactive);
  cancel_on(SIGINT, flags.server.is_cancelled);
  if (is_interactive) return talk(flags.server, shell);
  for (const int signal : {SIGTERM, SIGHUP}) cancel_on(signal, flags.server.is_cancelled);
  const int status = run_script(shell, flags.sql);
  if (flags.server.is_cancelled) {
    // The calling shell stops its own script only if this process ends by the signal.
    std::cout.flush();
    ::signal(last_signal, SIG_DFL);
    ::raise(last_signal);
  }
  return status;
}

}  // namespace

void add_sql_command(CLI::App& app, std::function<int()>& chosen) {
  const auto flags = std::make_shared<SqlFlags>();
  CLI::App& command = add_data_command(
      app, "sql", "Run SQL: a shell, one statement, or a script from a pipe", chosen,
      [flags] { return run_sql(*flags); }, flags);
  command.add_option("sql", flags->sql, "What to run. Without it, the shell starts.")
      ->type_name("SQL");
  command.add_option("--format", flags->format, "How results are printed, as with .mode.")
      ->type_name("FORMAT")
      ->default_str(flags->format)
      ->check(CLI::IsMember(print_format_names()));
  command
      .add_option("--formulas", flags->formulas,
                  "In CSV, put an apostrophe before text that a spreadsheet would run (escape), or "
                  "keep exact values (keep).")
      ->type_name("WHAT")
      ->default_str(flags->formulas)
      ->check(CLI::IsMember({"escape", "keep"}));
  command
      .add_option("--encoding", flags->encoding,
                  "The encoding of standard input and of files, such as windows-1252 or utf-16. "
                  "The default is UTF-8.")
      ->type_name("NAME");
}

}  // namespace quorate
