#include "clients/cli/commands/changes_command.hpp"

#include <CLI/CLI.hpp>
#include <cstdlib>
#include <iostream>

#include "clients/cli/terminal/text_table.hpp"
#include "clients/cpp/change_reader.hpp"

namespace quorate {
namespace {

struct ChangesFlags : ServerFlags {
  ChangeRequest request;
  std::vector<std::string> tables;
  std::vector<std::string> filters;
};

std::string feed_parameters(const ChangesFlags& flags) {
  std::string parameters;
  for (const std::string& table : flags.tables)
    parameters += (parameters.empty() ? "&tables=" : ",") + url_encoded(table);
  for (const std::string& filter : flags.filters) {
    const std::size_t sign = filter.find('=');
    parameters +=
        "&" + url_encoded(filter.substr(0, sign)) + "=" + url_encoded(filter.substr(sign + 1));
  }
  return parameters;
}

int run_changes(ChangesFlags& flags) {
  flags.request.parameters = feed_parameters(flags);
  const Result<void> read = read_changes(flags.server, flags.request, [](std::string_view event) {
    return static_cast<bool>(std::cout << event << std::endl);
  });
  return read ? EXIT_SUCCESS : report_failure(on_lines(read.error().message));
}

}  // namespace

void add_changes_command(CLI::App& app, std::function<int()>& chosen) {
  const auto flags = std::make_shared<ChangesFlags>();
  CLI::App& command = add_data_command(
      app, "changes", "Print the changes to rows, as one JSON event on each line", chosen,
      [flags] { return run_changes(*flags); }, flags);
  command.add_flag("--follow", flags->request.follows,
                   "Wait for more. If the node fails, continue on another without a gap.");
  command
      .add_option("--table", flags->tables,
                  "Only this table; may be repeated. By default, all that have a history.")
      ->type_name("NAME")
      ->allow_extra_args(false);
  CLI::Option* const after =
      command
          .add_option("--after", flags->request.after,
                      "Begin after this position or index. By default, with the oldest change "
                      "that is kept, or with --follow, now.")
          ->type_name("POSITION")
          ->check([](const std::string& text) { return text.empty() ? "It is empty." : ""; });
  command.add_flag("--rows", flags->request.wants_rows, "Begin with the current rows.")
      ->excludes(after);
  command
      .add_option("filters", flags->filters,
                  "With one table: filters as in the rows API, such as status=eq.open.")
      ->type_name("FILTER")
      ->check([](const std::string& text) {
        return text.contains('=') ? "" : "must be a filter such as status=eq.open";
      });
}

}  // namespace quorate
