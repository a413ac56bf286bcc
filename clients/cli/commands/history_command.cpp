#include "clients/cli/commands/history_command.hpp"

#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include <array>
#include <cstdlib>
#include <iostream>
#include <set>

#include "clients/cli/commands/undo_preview.hpp"
#include "clients/cli/terminal/text_table.hpp"
#include "config/durations.hpp"
#include "config/setting_values.hpp"
#include "protocol/sql/rights.hpp"

namespace quorate {
namespace {

struct HistoryFlags : ServerFlags {
  // Runs the subcommand.
  int (*action)(HistoryFlags&) = nullptr;
  std::vector<std::string> tables;
  bool is_for_all = false;
  std::string time;
  std::string size;
  std::string table;
  std::string before;
  std::size_t limit = 20;
};

// The longest first.
constexpr std::array<std::pair<char, std::uint64_t>, 4> kTimeUnits{
    {{'d', 86'400}, {'h', 3'600}, {'m', 60}, {'s', 1}}};

Parsed<std::uint64_t> parse_keep_seconds(std::string_view text) {
  // A bare 7 could mean days as well as seconds.
  const bool has_unit = text.find_first_of("smhd") != std::string_view::npos;
  if (!has_unit) return std::unexpected("must be a number with the unit s, m, h or d, such as 7d");
  Parsed<std::uint64_t> seconds = parse_duration(text, DurationUnit::seconds);
  if (seconds && *seconds == 0) return std::unexpected("must be at least 1s");
  return seconds;
}

template <typename Number>
std::string problem_of(const Parsed<Number>& parsed) {
  return parsed ? std::string() : parsed.error();
}

std::string keep_time_text(std::uint64_t total_seconds) {
  for (const auto& [letter, seconds] : kTimeUnits) {
    if (total_seconds % seconds == 0) return std::to_string(total_seconds / seconds) + letter;
  }
  return {};
}

int print_history_settings(const Result<JsonTree>& settings) {
  constexpr double kMebibyte = 1024.0 * 1024;
  if (!settings) return report_failure(settings.error().message);
  std::string tables = settings->value("all_tables", false) ? "all, also future ones" : "";
  for (const JsonTree& table : settings->value("tables", JsonTree::array()))
    tables += (tables.empty() ? "" : ", ") + table.get<std::string>();
  std::cout << "Tables: "
            << (tables.empty() ? "none. `quorate history on` switches the history on."
                               : on_one_line(tables))
            << "\nKept:   for " << keep_time_text(settings->value("keep_seconds", 0UL))
            << ", up to " << bytes_text(settings->value("keep_bytes", 0UL)) << "\n";
  if (tables.empty()) return EXIT_SUCCESS;
  std::cout << fmt::format("Stored: {:.1f} MiB, after index {} and up to {}\n",
                           settings->value("stored_bytes", 0.0) / kMebibyte,
                           settings->value("oldest_index", 0UL), settings->value("index", 0UL));
  return EXIT_SUCCESS;
}

int show_history_settings(HistoryFlags& flags) {
  return print_history_settings(flags.server.send("GET", "/v1/history"));
}

int change_history(HistoryFlags& flags, const JsonTree& change) {
  return print_history_settings(flags.server.send("PUT", "/v1/history", change));
}

int switch_history(HistoryFlags& flags, bool is_on) {
  if (flags.is_for_all)
    return change_history(flags, {{"all_tables", is_on}, {"tables", JsonTree::array()}});
  if (flags.tables.empty()) return report_failure("Name the tables, or give --all.");
  const Result<JsonTree> settings = flags.server.send("GET", "/v1/history");
  if (!settings) return report_failure(settings.error().message);
  if (settings->value("all_tables", false)) {
    if (is_on) return print_history_settings(settings);
    return report_failure(
        "All tables have a history. To keep that of some only, list them in PUT /v1/history.");
  }
  const auto listed = settings->value("tables", std::vector<std::string>());
  std::set<std::string, TableNameOrder> tables(listed.begin(), listed.end());
  for (const std::string& table : flags.tables) {
    if (is_on) tables.insert(table);
    if (!is_on && tables.erase(table) == 0)
      return report_failure("The table " + table + " has no history.");
  }
  return change_history(flags, {{"tables", std::vector(tables.begin(), tables.end())}});
}

int keep_history(HistoryFlags& flags) {
  JsonTree change = JsonTree::object();
  if (!flags.time.empty()) change["keep_seconds"] = parse_keep_seconds(flags.time).value_or(0);
  if (!flags.size.empty()) change["keep_bytes"] = parse_bytes(flags.size).value_or(0);
  if (change.empty()) return report_failure("Give --time, --size or both.");
  return change_history(flags, change);
}

std::string timeline_line(const JsonTree& entry) {
  const std::string start =
      entry.value("time", "") + "  index " + to_text(entry.at("index")) + "  ";
  if (entry.value("restore", false)) return start + "a restore replaced the whole database";
  const JsonTree user = entry.value("user", JsonTree());
  return on_one_line(start + entry.value("transaction_id", "") + "  " +
                     (user.is_string() ? user.get<std::string>() + "  " : "")) +
         counts_text(entry.at("tables"));
}

// A page may have fewer transactions than were asked for, even if more follow.
int list_history(HistoryFlags& flags) {
  constexpr std::size_t kPageTransactions = 100;
  std::size_t shown = 0;
  do {
    std::string path = "/v1/history/transactions?limit=" +
                       std::to_string(std::min(flags.limit - shown, kPageTransactions));
    if (!flags.table.empty()) path += "&table=" + url_encoded(flags.table);
    if (!flags.before.empty()) path += "&before=" + url_encoded(flags.before);
    const Result<JsonTree> page = flags.server.send("GET", path);
    if (!page) return report_failure(page.error().message);
    for (const JsonTree& entry : page->value("transactions", JsonTree::array())) {
      std::cout << timeline_line(entry) << "\n";
      ++shown;
    }
    flags.before = json_text(*page, "next_before");
  } while (shown < flags.limit && !flags.before.empty());
  if (shown == 0) std::cerr << "quorate: No transactions found.\n";
  if (!flags.before.empty())
    std::cerr << "quorate: For older ones, add --before " << on_one_line(flags.before) << "\n";
  return EXIT_SUCCESS;
}

// The options for reaching the server are those of the parent.
CLI::App& add_history_action(CLI::App& history, const std::string& name,
                             const std::string& description, HistoryFlags& flags,
                             int (*action)(HistoryFlags&)) {
  CLI::App& command = *history.add_subcommand(name, description);
  command.fallthrough();
  command.footer("It also accepts --url, --database, --ca and --login, as `quorate history` does.");
  command.callback([&flags, action] { flags.action = action; });
  return command;
}

void add_history_tables(CLI::App& command, HistoryFlags& flags, const std::string& all) {
  CLI::Option* const tables =
      command.add_option("tables", flags.tables, "The tables.")->type_name("TABLE");
  command.add_flag("--all", flags.is_for_all, all)->excludes(tables);
}

}  // namespace

void add_history_command(CLI::App& app, std::function<int()>& chosen) {
  const auto flags = std::make_shared<HistoryFlags>();
  flags->action = show_history_settings;
  CLI::App& history = add_data_command(
      app, "history", "Show which tables have a history of their rows, change that, or list it",
      chosen, [flags] { return flags->action(*flags); }, flags);
  history.require_subcommand(0, 1);
  add_history_tables(add_history_action(history, "on", "Record the changes to more tables", *flags,
                                        [](auto& given) { return switch_history(given, true); }),
                     *flags, "All tables, also future ones.");
  add_history_tables(add_history_action(history, "off", "Stop recording changes", *flags,
                                        [](auto& given) { return switch_history(given, false); }),
                     *flags, "All tables.");
  CLI::App& keep =
      add_history_action(history, "keep", "Set how much history is kept", *flags, keep_history);
  keep.add_option("--time", flags->time, "For how long, such as 90m, 12h or 30d.")
      ->type_name("TIME")
      ->check([](const std::string& text) { return problem_of(parse_keep_seconds(text)); });
  keep.add_option("--size", flags->size, "Up to which size, such as 500MiB or 4GiB.")
      ->type_name("SIZE")
      ->check([](const std::string& text) { return problem_of(parse_bytes(text)); });
  CLI::App& list = add_history_action(
      history, "list", "List the latest transactions with their ids", *flags, list_history);
  list.add_option("--table", flags->table, "Only those that changed this table.")
      ->type_name("NAME");
  list.add_option("--limit", flags->limit, "How many.")
      ->type_name("N")
      ->default_str(std::to_string(flags->limit))
      ->check(
          [](const std::string& text) { return problem_of(parse_number(text, 1, UINT32_MAX)); });
  list.add_option("--before", flags->before, "Only those before this position or index.")
      ->type_name("POSITION");
}

}  // namespace quorate
