#include "server/cli/cli.hpp"

#include <spdlog/spdlog.h>
#include <CLI/CLI.hpp>

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <iostream>
#include <sstream>

#include "base/util/version.hpp"
#include "clients/cli/commands/account_commands.hpp"
#include "clients/cli/commands/changes_command.hpp"
#include "clients/cli/commands/database_commands.hpp"
#include "clients/cli/commands/history_command.hpp"
#include "clients/cli/commands/migrate_command.hpp"
#include "clients/cli/commands/node_commands.hpp"
#include "clients/cli/commands/setting_commands.hpp"
#include "clients/cli/commands/sql_command.hpp"
#include "clients/cli/commands/undo_command.hpp"
#include "clients/cli/commands/vacuum_command.hpp"
#include "clients/cli/status/cluster_table.hpp"
#include "clients/mount/helper_job.hpp"
#include "clients/mount/mount_command.hpp"
#include "clients/volume/cli/run_command.hpp"
#include "clients/volume/cli/volume_commands.hpp"
#include "config/loader.hpp"
#include "config/otel_variables.hpp"
#include "config/setting.hpp"
#include "config/setting_scopes.hpp"
#include "engines/registry.hpp"
#include "server/cli/backup_commands.hpp"
#include "server/cli/certs_command.hpp"
#include "server/cli/cluster_commands.hpp"
#include "server/cli/config_command.hpp"
#include "server/cli/demo_command.hpp"
#include "server/cli/health_command.hpp"
#include "server/cli/help_files.hpp"
#include "server/cli/recover_command.hpp"
#include "server/cli/serve_command.hpp"

namespace quorate {

namespace {

constexpr std::string_view kServeFooter =
    "Every option can also be given as an environment variable (--io-threads as\n"
    "QUORATE_IO_THREADS) and as a line of the file named by --config (io-threads = 4).\n"
    "Options win over the environment, the environment over the file. On SIGHUP, a running\n"
    "server reloads log-level, log-slow-ms, log-requests, cors-origins,\n"
    "database-domain and trusted-proxies.\n"
    "Settings marked [cluster] are best set once, with `quorate config set`. An option,\n"
    "variable or file overrides that on its node.\n"
    "`quorate config check` finds mistakes without starting.\n"
    "\n"
    "Examples:\n"
    "  quorate serve\n"
    "  quorate serve --db /disk1/shop.db --db /disk2/shop.db --db /disk3/shop.db --mode "
    "dual_write\n"
    "  quorate serve --node-id n1 --peer-listen 127.0.0.1:7101 --cluster "
    "n1=127.0.0.1:7101,n2=127.0.0.1:7102,n3=127.0.0.1:7103\n";

std::map<std::string, std::string> own_environment() {
  std::map<std::string, std::string> variables;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    const std::size_t equals = text.find('=');
    const bool is_setting = text.starts_with("QUORATE_") || text.starts_with(kOtelPrefix);
    if (is_setting && equals != std::string_view::npos)
      variables.emplace(text.substr(0, equals), text.substr(equals + 1));
  }
  return variables;
}

// CLI11's own help marks every repeatable option with "..." and does not wrap lines.
class HelpFormatter : public CLI::Formatter {
 public:
  HelpFormatter() { column_width(kNameColumns); }

  std::string make_option_opts(const CLI::Option* option) const override {
    return option->get_type_name().empty() ? "" : " " + option->get_type_name();
  }

  std::string make_option_desc(const CLI::Option* option) const override {
    std::istringstream words(option->get_description());
    std::string text;
    std::size_t column = 0;
    for (std::string word; words >> word;) {
      if (column + word.size() > kTextColumns) {
        text += '\n';
        column = 0;
      } else if (column != 0) {
        text += ' ';
      }
      text += word;
      column += word.size() + 1;
    }
    if (!option->get_default_str().empty()) text += "\nDefault: " + option->get_default_str();
    return text;
  }

 private:
  static constexpr std::size_t kNameColumns = 36;
  static constexpr std::size_t kTextColumns = 72;
};

constexpr std::string_view kWitnessFooter =
    "A witness serves health and metrics over HTTP, at --listen.\n"
    "\n"
    "Examples:\n"
    "  quorate witness --peer-listen 127.0.0.1:7103 --join 127.0.0.1:7101 --join 127.0.0.1:7102\n";

struct ServeFlags {
  bool witness = false;
  std::map<std::string, std::vector<std::string>> values;
  std::string config_file;
};

void add_settings(CLI::App& command, const std::vector<Setting>& settings, ServeFlags& flags) {
  command.add_option("--config", flags.config_file, "Read settings from this file.")
      ->type_name("FILE")
      ->group("Server and nodes");
  for (const Setting& setting : settings) {
    CLI::Option& option = *command.add_option(
        "--" + setting.name, flags.values[setting.name],
        setting.documentation + (is_of_cluster(setting.name) ? " [cluster]" : ""));
    option.type_name(setting.value_name)->group(setting.group)->allow_extra_args(false);
    if (!setting.default_text.empty()) option.default_str(setting.default_text);
    if (setting.is_switch) option.expected(0, 1);
  }
}

CLI::App& add_serve(CLI::App& app, ServeFlags& flags) {
  CLI::App& serve = *app.add_subcommand(
      "serve",
      "Serve SQL over HTTP, as a whole cluster in this process or as one node of a cluster");
  add_settings(serve, serve_settings(), flags);
  serve.footer(std::string(kServeFooter));
  return serve;
}

constexpr std::string_view kConfigFooter =
    "Give the options that `quorate serve` is started with, in the same environment.\n"
    "It opens no database, so only the server finds out if one belongs to another cluster.\n"
    "\n"
    "Example:\n"
    "  quorate config check --config /etc/quorate/quorate.toml\n";

CLI::App& add_config_check(CLI::App& app, ServeFlags& flags, std::function<int()>& chosen) {
  CLI::App& config =
      *app.add_subcommand("config", "Show and change the cluster's settings, or check a node's");
  add_setting_commands(config, chosen);
  config.require_subcommand(1);
  CLI::App& check = *config.add_subcommand(
      "check", "Show which settings are given, and where, and find mistakes without starting");
  check.add_flag("--witness", flags.witness, "Check the options of `quorate witness` instead.");
  add_settings(check, serve_settings(), flags);
  for (const Setting& setting : serve_settings()) check.get_option("--" + setting.name)->group("");
  check.footer(std::string(kConfigFooter));
  return check;
}

// What decides where a server answers.
constexpr std::array<std::string_view, 3> kAddressSettings{"listen", "tls-cert", "tls-key"};

constexpr std::string_view kHealthFooter =
    "Exits with 1 if the server does not respond. For the health checks of containers: it uses\n"
    "the same environment as the server, and requests /healthz on this machine.\n";

CLI::App& add_health(CLI::App& app, ServeFlags& flags) {
  CLI::App& health =
      *app.add_subcommand("health", "Check whether the server on this machine responds");
  std::vector<Setting> settings = serve_settings();
  std::erase_if(settings, [](const Setting& setting) {
    return std::ranges::find(kAddressSettings, setting.name) == kAddressSettings.end();
  });
  add_settings(health, settings, flags);
  health.footer(std::string(kHealthFooter));
  return health;
}

CLI::App& add_witness(CLI::App& app, ServeFlags& flags) {
  flags.witness = true;
  CLI::App& witness = *app.add_subcommand("witness",
                                          "Vote in a cluster without storing the database, so that "
                                          "two data nodes survive the loss of one");
  add_settings(witness, witness_settings(), flags);
  witness.footer(std::string(kWitnessFooter));
  return witness;
}

constexpr std::string_view kRecoverFooter =
    "Give the options that the nodes are started with. Without --keep, nothing is changed.\n"
    "\n"
    "Examples:\n"
    "  quorate recover --db /disk1/shop.db --db /disk2/shop.db --db /disk3/shop.db\n"
    "  quorate recover --db /disk1/shop.db --db /disk2/shop.db --db /disk3/shop.db --keep "
    "n2\n";

struct RecoverFlags {
  ServeFlags serve;
  std::string keep;
  bool yes = false;
  RecoveryChoices choices;
};

CLI::App& add_recover(CLI::App& app, RecoverFlags& flags) {
  CLI::App& recover =
      *app.add_subcommand("recover",
                          "When copies differ and no majority agrees, or a "
                          "majority is lost: list the copies, and restart from one");
  recover
      .add_option("--keep", flags.keep,
                  "Continue with this copy, as a new cluster, and move the others aside.")
      ->type_name("NODE|PATH");
  recover.add_flag("--yes", flags.yes, "Do not ask for a confirmation.");
  recover.add_flag("--without-log", flags.choices.without_log,
                   "Leave out the log entries that the kept database lacks: for a node that fails "
                   "on one of them.");
  recover
      .add_option("--without-database", flags.choices.without_databases,
                  "Continue without this database, and move its files aside. May be repeated.")
      ->type_name("NAME")
      ->allow_extra_args(false);
  recover.add_flag("--only-main", flags.choices.only_main,
                   "Continue without all databases but main, and move their files aside.");
  add_settings(recover, serve_settings(), flags.serve);
  constexpr std::array<std::string_view, 4> kShown{"db", "data-dir", "node-id", "cluster-id"};
  for (const Setting& setting : serve_settings()) {
    // Accepted, so that the options of `serve` can be reused, but not needed.
    if (std::ranges::find(kShown, setting.name) == kShown.end())
      recover.get_option("--" + setting.name)->group("");
  }
  recover.footer(std::string(kRecoverFooter));
  return recover;
}

constexpr std::string_view kCertsFooter =
    "Existing files are kept. Adding a certificate requires the CA's key, ca.key: keep it "
    "in a safe place, and off the nodes.\n"
    "\n"
    "Example:\n"
    "  quorate certs --out certs n1=10.0.0.1 n2=10.0.0.2 n3=10.0.0.3,db3.example\n"
    "  quorate serve --tls-cert certs/n1.crt --tls-key certs/n1.key\n";

struct CertsFlags {
  std::string directory = "certs";
  std::vector<std::string> nodes;
  std::vector<std::string> users;
};

CLI::App& add_certs(CLI::App& app, CertsFlags& flags) {
  CLI::App& certs = *app.add_subcommand(
      "certs", "Create a CA, and a certificate for each node and for users who log in with one");
  certs.add_option("--out", flags.directory, "Where to write the files.")
      ->type_name("DIR")
      ->default_str(flags.directory);
  certs.add_option("node", flags.nodes, "A node's id, and the hosts at which it is reached.")
      ->type_name("ID[=HOST,...]");
  certs
      .add_option("--user", flags.users,
                  "A user who logs in with a certificate. Give it once for each.")
      ->type_name("NAME")
      ->allow_extra_args(false);
  certs.footer(std::string(kCertsFooter));
  return certs;
}

ConfigSources sources_of(ServeFlags flags) {
  std::erase_if(flags.values, [](const auto& entry) { return entry.second.empty(); });
  for (const Setting& setting : serve_settings()) {
    const auto given = flags.values.find(setting.name);
    if (setting.is_switch && given != flags.values.end())
      std::ranges::replace(given->second, std::string(), std::string("true"));
  }
  ConfigSources sources{.witness = flags.witness,
                        .flags = std::move(flags.values),
                        .environment = own_environment(),
                        .file = {}};
  const auto variable = sources.environment.find("QUORATE_CONFIG");
  if (!flags.config_file.empty())
    sources.file = flags.config_file;
  else if (variable != sources.environment.end())
    sources.file = variable->second;
  return sources;
}

std::expected<LoadedConfig, int> load_or_report(const ConfigSources& sources) {
  auto loaded = load_config(sources);
  if (loaded) return std::move(*loaded);
  for (const std::string& error : loaded.error()) std::cerr << "quorate: " << error << "\n";
  return std::unexpected(kConfigurationMistake);
}

int serve_command(ServeFlags flags) {
  const ConfigSources sources = sources_of(std::move(flags));
  auto loaded = load_or_report(sources);
  if (!loaded) return loaded.error();
  return run_serve(std::move(*loaded), [&sources] { return load_config(sources); });
}

int health_command(ServeFlags flags) {
  ConfigSources sources = sources_of(std::move(flags));
  // The rest may be for a witness, or be completed by options that only the server was given.
  std::erase_if(sources.environment, [](const auto& variable) {
    return std::ranges::find(kAddressSettings, variable.first, environment_name) ==
           kAddressSettings.end();
  });
  const auto loaded = load_or_report(sources);
  return loaded ? run_health(loaded->config.http, std::cerr) : loaded.error();
}

int recover_command(RecoverFlags flags) {
  const auto loaded = load_or_report(sources_of(std::move(flags.serve)));
  if (!loaded) return loaded.error();
  return run_recover({.cluster = loaded->config.cluster,
                      .keep = std::move(flags.keep),
                      .yes = flags.yes,
                      .choices = std::move(flags.choices)},
                     std::cin, std::cout);
}

// CLI11 reads the variables of all commands, also of those that are not given. Where commands share
// a value, a sibling's variable would then replace the option of the one that runs.
void read_variables_only_if_given(CLI::App& command) {
  std::map<CLI::Option*, std::string> variables;
  for (CLI::Option* option : command.get_options()) {
    variables.emplace(option, option->get_envname());
    option->envname("");
  }
  command.preparse_callback([variables = std::move(variables)](std::size_t) {
    for (const auto& [option, name] : variables) option->envname(name);
  });
  for (CLI::App* each : command.get_subcommands([](CLI::App*) { return true; }))
    read_variables_only_if_given(*each);
}

}  // namespace

int run_command_line(int argc, char** argv) {
  if (argc == 2 && std::string_view(argv[1]) == mount::kHelperCommand) return mount::run_helper();
  CLI::App app(
      "Quorate is replicated SQLite, together with an application's other files. It keeps "
      "serving when a machine fails.",
      "quorate");
  app.set_version_flag("--version", std::string("quorate ") + kVersion + " (SQLite " +
                                        linked_sqlite_version() + ")");
  app.require_subcommand(1);
  app.formatter(std::make_shared<HelpFormatter>());
  ServeFlags serve_flags;
  ServeFlags witness_flags;
  const CLI::App& serve = add_serve(app, serve_flags);
  const CLI::App& witness = add_witness(app, witness_flags);
  std::function<int()> client_command;
  ServeFlags config_flags;
  const CLI::App& config_check = add_config_check(app, config_flags, client_command);
  ServeFlags health_flags;
  const CLI::App& health = add_health(app, health_flags);
  RecoverFlags recover_flags;
  const CLI::App& recover = add_recover(app, recover_flags);
  CertsFlags certs_flags;
  const CLI::App& certs = add_certs(app, certs_flags);
  add_cluster_commands(app, client_command, own_environment());
  add_node_commands(app, client_command);
  add_account_commands(app, client_command);
  add_database_commands(app, client_command);
  add_mount_command(app, client_command);
  add_run_command(app, client_command);
  add_volume_commands(app, client_command);
  add_migrate_command(app, client_command);
  add_sql_command(app, client_command);
  add_status_command(app, client_command);
  add_backup_commands(app, client_command);
  add_vacuum_command(app, client_command);
  add_history_command(app, client_command);
  add_changes_command(app, client_command);
  add_undo_command(app, client_command);
  add_help_commands(app, client_command);
  const CLI::App& demo = *app.add_subcommand(
      "demo",
      "Show what Quorate promises, step by step, on three SQLite files in a temporary directory");
  // CLI11 would only report that a subcommand is missing.
  const auto is_named = [&](const CLI::App* command) { return command->check_name(argv[1]); };
  if (argc > 1 && *argv[1] != '-' && app.get_subcommands(is_named).empty()) {
    std::cerr << "quorate: There is no command \"" << argv[1] << "\". See quorate --help.\n";
    return kConfigurationMistake;
  }
  read_variables_only_if_given(app);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? EXIT_SUCCESS : kConfigurationMistake;
  }
  if (demo.parsed()) {
    // The tour does its own reporting.
    spdlog::set_level(spdlog::level::off);
    return run_demo(std::cout);
  }
  if (serve.parsed()) return serve_command(std::move(serve_flags));
  if (witness.parsed()) return serve_command(std::move(witness_flags));
  if (config_check.parsed())
    return check_config(sources_of(std::move(config_flags)), std::cout, std::cerr);
  if (health.parsed()) return health_command(std::move(health_flags));
  if (recover.parsed()) return recover_command(std::move(recover_flags));
  if (client_command) {
    const int status = client_command();
    if (std::cout.flush() || status != EXIT_SUCCESS) return status;
    std::cerr << "quorate: The command was carried out, but its output could not be written.\n";
    return EXIT_FAILURE;
  }
  if (certs.parsed())
    return run_certs(certs_flags.directory, certs_flags.nodes, certs_flags.users, std::cout);
  return EXIT_SUCCESS;
}

}  // namespace quorate
