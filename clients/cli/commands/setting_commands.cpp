#include "clients/cli/commands/setting_commands.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdlib>
#include <iostream>

#include "base/text/text_file.hpp"
#include "clients/cli/terminal/terminal.hpp"
#include "clients/cli/terminal/text_table.hpp"
#include "clients/cpp/client_command.hpp"
#include "config/setting_scopes.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMaxSettingFileBytes = 1024UL * 1024;

struct SettingFlags : ServerFlags {
  std::string path() const { return "/v1/settings/" + url_encoded(name); }

  std::string name;
  std::vector<std::string> values;
  bool is_json = false;
  bool shows_all = false;
};

// Returns the cluster's value, or else the default, or else an empty text.
std::string setting_value(const JsonTree& setting) {
  return json_text(setting, json_field(setting, "value").is_string() ? "value" : "default");
}

std::string setting_on_one_line(std::string value) {
  std::ranges::replace(value, '\n', ' ');
  return on_one_line(value);
}

int list_settings(SettingFlags& flags) {
  const Result<JsonTree> all = flags.server.send("GET", "/v1/settings");
  if (!all) return report_failure(all.error().message);
  TextTable table{.columns = {"setting", "value", "from"}};
  JsonTree listed = JsonTree::array();
  for (const JsonTree& setting : all->value("settings", JsonTree::array())) {
    const std::string name = setting.value("name", "");
    if (!flags.shows_all && setting.value("scope", "") != "cluster" && !is_of_cluster(name))
      continue;
    listed.push_back(setting);
    const auto add = [&](const std::string& value, const std::string& from) {
      table.rows.push_back({{.text = on_one_line(name)},
                            {.text = setting_on_one_line(value)},
                            {.text = on_one_line(from)}});
    };
    add(setting_value(setting),
        setting.value("value", JsonTree()).is_null() ? "default" : "cluster");
    for (const JsonTree& own : setting.value("overrides", JsonTree::array()))
      add(own.value("value", ""), "node " + own.value("node", ""));
  }
  std::cout << (flags.is_json ? listed.dump(2) + "\n" : draw(table, terminal_width()));
  return EXIT_SUCCESS;
}

int show_setting(SettingFlags& flags) {
  const Result<JsonTree> setting = flags.server.send("GET", flags.path());
  if (!setting) return report_failure(setting.error().message);
  if (flags.is_json) {
    std::cout << setting->dump(2) << "\n";
    return EXIT_SUCCESS;
  }
  std::cout << on_lines(setting_value(*setting)) << "\n";
  for (const JsonTree& own : setting->value("overrides", JsonTree::array()))
    std::cerr << setting_on_one_line("quorate: Node " + own.value("node", "") + " has " +
                                     own.value("value", "") + " instead, from " +
                                     own.value("source", "") + ".")
              << "\n";
  return EXIT_SUCCESS;
}

int report_changed_setting(const Result<JsonTree>& setting) {
  if (!setting) return report_failure(setting.error().message);
  const std::string value = setting_value(*setting);
  std::cout << setting_on_one_line(setting->value("name", "") +
                                   (value.empty() ? " is not set" : " = " + value))
            << "\n";
  for (const JsonTree& warning : setting->value("warnings", JsonTree::array()))
    std::cerr << "quorate: " << on_one_line(warning.get<std::string>()) << "\n";
  return EXIT_SUCCESS;
}

int set_setting(SettingFlags& flags) {
  const std::string& first = flags.values.front();
  JsonTree body{{"value", flags.values.size() == 1 ? JsonTree(first) : JsonTree(flags.values)}};
  if (accepts_secret(flags.name) && !first.contains("://") && !first.starts_with("secret:")) {
    const Result<std::string> content = read_text_file(first, kMaxSettingFileBytes);
    if (!content) return report_failure(content.error().message);
    body["content"] = *content;
  }
  return report_changed_setting(flags.server.send("PUT", flags.path(), body));
}

int unset_setting(SettingFlags& flags) {
  return report_changed_setting(flags.server.send("DELETE", flags.path()));
}

}  // namespace

void add_setting_commands(CLI::App& config, std::function<int()>& chosen) {
  const auto flags = std::make_shared<SettingFlags>();
  const auto add = [&](const char* name, const char* purpose,
                       int (*run)(SettingFlags&)) -> CLI::App& {
    CLI::App& command = add_client_command(
        config, name, purpose, chosen, [flags, run] { return run(*flags); }, flags);
    if (run != list_settings)
      command.add_option("name", flags->name, "An option of `quorate serve`, without its dashes.")
          ->type_name("NAME")
          ->required();
    return command;
  };
  CLI::App& list =
      add("list", "Show the cluster's settings, and the nodes that override them", list_settings);
  list.add_flag("--all", flags->shows_all, "Also show the settings that belong to each node.");
  list.add_flag("--json", flags->is_json, "Print the settings as JSON.");
  add("get", "Print the cluster's value of a setting, or its default", show_setting)
      .add_flag("--json", flags->is_json, "Print the setting as JSON.");
  add("set", "Change a setting on all nodes, without a restart", set_setting)
      .add_option("value", flags->values,
                  "A list accepts several. A file of keys is copied to all nodes.")
      ->type_name("VALUE")
      ->required();
  add("unset", "Return a setting to its default on all nodes", unset_setting);
}

}  // namespace quorate
