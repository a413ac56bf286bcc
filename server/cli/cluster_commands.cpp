#include "server/cli/cluster_commands.hpp"

#include <CLI/CLI.hpp>
#include <iostream>
#include <memory>

#include "clients/cli/commands/join_tokens.hpp"
#include "clients/cpp/client_command.hpp"
#include "server/cli/backup_source.hpp"
#include "server/cli/node_setup.hpp"

namespace quorate {
namespace {

constexpr const char* kSetupFooter =
    "The node runs until you stop it, unless you give --service. The same command starts it "
    "again.\nIts other settings go into the configuration file.\n";

struct ClusterFlags {
  SetupFlags setup;
  BackupPlace backup;
  std::string urls;
  std::string token;
};

void add_setup_options(CLI::App& command, SetupFlags& flags, const std::string& usual_address,
                       const std::string& usual_id) {
  command
      .add_option("--address", flags.addresses,
                  "The name or IP address at which the others reach this machine. Repeat it for "
                  "further names in the certificate. By default, " +
                      usual_address + ".")
      ->type_name("HOST")
      ->allow_extra_args(false);
  auto* const service =
      command.add_flag("--service", flags.is_service,
                       "Run the node as the systemd service of the Debian package, with its "
                       "configuration file and data directory. Requires root.");
  const auto add = [&command](const std::string& name, std::string& value, const char* type,
                              const std::string& purpose) {
    return command.add_option("--" + name, value, purpose)
        ->type_name(type)
        ->envname(environment_name(name));
  };
  add("data-dir", flags.data_directory, "DIR", "Where the node keeps its databases and keys.")
      ->default_str("quorate-data")
      ->excludes(service);
  add("config", flags.config, "FILE",
      "Add the node's settings to this file. By default, quorate.toml in the data directory.")
      ->excludes(service);
  add("listen", flags.listen, "HOST:PORT", "Where the node serves HTTPS.")
      ->default_str("0.0.0.0:8080");
  add("peer-listen", flags.peer_listen, "HOST:PORT", "Where the node listens for the others.")
      ->default_str("0.0.0.0:7101");
  add("node-id", flags.node, "ID", "The node's id. By default, " + usual_id + ".");
  command.footer(kSetupFooter);
}

// The options go into the node's file, which its variables would override.
void drop_overridden_variables(const CLI::App& command, SetupFlags& flags) {
  for (const CLI::Option* option : command.get_options()) {
    const auto variable = flags.environment.find(option->get_envname());
    if (variable != flags.environment.end() && !option->empty() &&
        option->results().front() != variable->second)
      flags.environment.erase(variable);
  }
}

void add_restore_options(CLI::App& command, BackupPlace& backup) {
  const auto add = [&command](const char* name, std::string& value, const char* type,
                              const char* purpose) {
    // Perhaps from a variable that is not set.
    const auto check = [](const std::string& text) { return text.empty() ? "It is empty." : ""; };
    return command.add_option(name, value, purpose)->type_name(type)->check(check);
  };
  auto* const from = add("--from", backup.from, "DIR|URL",
                         "Begin with the databases, users and settings of this continuous backup.");
  add("--at", backup.to, "TIME|INDEX",
      "The last point in time to include: an index, or a time with its zone, such as "
      "2026-05-01T12:30:00Z. "
      "By default, everything.")
      ->needs(from);
  add("--backup-key-file", backup.key_file, "FILE",
      "The file with the key, if the backup is encrypted. By default, QUORATE_BACKUP_KEY_FILE.")
      ->needs(from);
  add("--cluster-id", backup.cluster_id, "ID", "The cluster, if there are backups of several.")
      ->needs(from);
}

}  // namespace

void add_cluster_commands(CLI::App& app, std::function<int()>& chosen,
                          std::map<std::string, std::string> environment) {
  CLI::App& cluster =
      *app.add_subcommand("cluster", "Bootstrap a cluster with TLS, and add machines by token");
  cluster.require_subcommand(1);
  const auto flags = std::make_shared<ClusterFlags>();
  flags->setup.environment = std::move(environment);

  CLI::App& init = *cluster.add_subcommand(
      "init", "Start the first node, with a new CA and an admin, and print how to add the next");
  add_setup_options(init, flags->setup, "its only address", "n1");
  add_restore_options(init, flags->backup);
  init.add_option("--mode", flags->setup.mode,
                  "What a write needs: a majority of the nodes, or every one.")
      ->default_str("quorum")
      ->check(CLI::IsMember({"quorum", "dual_write"}))
      ->excludes("--from");
  init.callback([&chosen, &init, flags] {
    drop_overridden_variables(init, flags->setup);
    chosen = [flags] { return run_cluster_init(flags->setup, flags->backup); };
  });

  CLI::App& join = *cluster.add_subcommand(
      "join", "Get a certificate with a join token, write the configuration, and start the node");
  join.add_option("url", flags->urls, "A node of the cluster, or several with commas between them.")
      ->type_name("URL")
      ->required();
  join.add_option("--token", flags->token,
                  "From `quorate cluster init` or `quorate cluster token`. With -, it is read from "
                  "standard input, where other users cannot see it.")
      ->type_name("TOKEN")
      ->required();
  join.add_flag("--witness", flags->setup.is_witness, "Vote, but store no databases.");
  add_setup_options(join, flags->setup, "the one from which it reaches the URL",
                    "the next of n2, n3 and so on");
  join.callback([&chosen, &join, flags] {
    drop_overridden_variables(join, flags->setup);
    chosen = [flags] {
      if (flags->token == "-" && !(std::cin >> flags->token))
        return report_failure("The standard input has no token.");
      return run_cluster_join(flags->setup, flags->urls, flags->token);
    };
  });

  add_join_token_command(cluster, chosen);
}

}  // namespace quorate
