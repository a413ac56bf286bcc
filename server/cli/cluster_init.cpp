// `quorate cluster init`
#include <sys/stat.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <iostream>
#include <sstream>

#include "base/files/durable_directories.hpp"
#include "clients/cli/commands/join_tokens.hpp"
#include "clients/cli/terminal/text_table.hpp"
#include "server/cli/backup_source.hpp"
#include "server/cli/cluster_commands.hpp"
#include "server/cli/node_setup.hpp"
#include "server/cli/own_address.hpp"
#include "server/settings/node_settings.hpp"
#include "server/settings/secret_files.hpp"
#include "server/tls/certificate_renewer.hpp"

namespace quorate {
namespace {

// With these, the cluster survives the loss of a machine.
constexpr int kFurtherMachines = 2;

Result<void> create_first_keys(const NodeSetup& setup, const NodeId& node) {
  const CertificateAuthority authority = CertificateAuthority::create();
  const KeyPair pair = create_key_pair();
  const Result<std::string> certificate = authority.issue(
      {.name = node, .hosts = setup.hosts()}, pair.public_key, kNodeCertificateLifetime);
  if (!certificate) return fail(certificate);
  return setup.write_keys(authority, pair.private_key, *certificate);
}

struct RestoredStart {
  // What to tell the user.
  std::string text;
  // Paused backups and their key, which the former nodes may have had as their own settings.
  SettingsChange settings;
};

// Creates the node's files.
Result<RestoredStart> restore_first_node(const NodeSetup& setup, const NodeId& id,
                                         BackupPlace place) {
  const auto& environment = setup.flags().environment;
  if (const auto key = environment.find("QUORATE_BACKUP_KEY_FILE");
      key != environment.end() && place.key_file.empty())
    place.key_file = key->second;
  Result<OpenBackup> backup = open_backup(place);
  if (!backup) return fail(backup);
  backup->moment.option = "--at";
  const auto directory = std::filesystem::path(setup.settings(id).at("data-dir").front()) / id;
  NodeConfig node = restored_node_in(directory);
  node.id = id;
  if (auto vacant = check_vacant(node); !vacant) return fail(vacant);
  if (const std::error_code error = create_durable_directories(directory))
    return fail(ErrorCode::io_error,
                "Cannot create " + directory.string() + ": " + error.message() + ".");
  const Result<RestoredNode> restored = show_progress("restoring", [&](const OnRead& on_read) {
    return restore_node(*backup->store, backup->catalog, backup->moment, "", node, on_read);
  });
  if (!restored) return fail(restored);
  const std::string target =
      place.from.contains("://") ? place.from : std::filesystem::absolute(place.from).string();
  RestoredStart start;
  start.settings = {{"backup-to", target}, {std::string(kBackupOwner), backup->catalog.cluster_id}};
  // The restored settings only name the key.
  if (!place.key_file.empty()) {
    const Result<std::string> name = SecretFiles(node).add_file(place.key_file);
    if (!name) {
      setup.remove_node(id);
      return fail(name);
    }
    start.settings["backup-key-file"] = *name;
  }
  const std::size_t count = restored->further_databases + 1;
  start.text =
      "It has " + std::to_string(count) + (count == 1 ? " database" : " databases") +
      ", the users and the settings as of index " + std::to_string(restored->index) +
      ". Clients keep their logins, and need the new CA.\n" + restored->revocations +
      "Its backups are paused. Check the data, and then run `quorate config set backup-to " +
      on_one_line(target) + "`.\n\n";
  return start;
}

// Prints it at once, so that no line of the log comes between.
void print_next_steps(const NodeSetup& setup, const NodeId& node, const std::string& admin_token,
                      const std::string& about_restore) {
  ApiClient server;
  server.options = {.url = setup.local_url(),
                    .authorization = "Bearer " + admin_token,
                    .authorities = setup.ca_file()};
  const Result<JsonTree> cluster = server.learn_nodes();
  const bool has_url = cluster && !(*cluster)["nodes"].empty();
  const std::string url =
      has_url ? (*cluster)["nodes"].front().value("url", setup.local_url()) : setup.local_url();
  std::ostringstream out;
  out << "\nThis machine is node " << node << " of a new cluster. Its settings are in "
      << setup.config_file().string() << ".\n\n"
      << about_restore
      << "To manage the cluster, set these variables. The admin's token is not shown again.\n\n"
      << "  export QUORATE_URL='" << url << "' QUORATE_CA='" << setup.ca_file().string()
      << "' QUORATE_TOKEN=" << admin_token << "\n\n"
      << "To add two machines, run one of these commands on each, within an hour.\n\n";
  for (int i = 0; i < kFurtherMachines; ++i) {
    if (const Result<JoinCommand> join = create_join_command(server, JsonTree::object()))
      out << "  " << join->line << (setup.flags().is_service ? " --service" : "") << "\n\n";
    else
      out << "  Cannot create a join token: " << join.error().message << "\n\n";
  }
  std::cout << out.str() << "`quorate cluster token` prints another.\n\n" << std::flush;
}

}  // namespace

int run_cluster_init(SetupFlags flags, const BackupPlace& backup) {
  const bool is_restored = !backup.from.empty();
  std::string command = "quorate cluster init";
  if (is_restored) command += " --from " + backup.from;
  if (!backup.to.empty()) command += " --at " + backup.to;
  if (!backup.cluster_id.empty()) command += " --cluster-id " + backup.cluster_id;
  const NodeId node = flags.node.empty() ? "n1" : flags.node;
  Result<NodeSetup> setup = NodeSetup::plan(std::move(flags), "`" + on_one_line(command) + "`");
  if (!setup) return report_setup_failure(setup.error());
  if (setup->is_done()) return setup->start();
  if (auto prepared = setup->prepare(only_own_address); !prepared)
    return report_setup_failure(prepared.error());
  setup->warn_if_nobody_can_join();
  // A restore narrows the mask, but all users may read the CA's certificate.
  const mode_t mask = ::umask(0077);
  const Result<RestoredStart> restored =
      is_restored ? restore_first_node(*setup, node, backup) : RestoredStart();
  ::umask(mask);
  if (!restored) return report_setup_failure(restored.error());

  // Only this run bootstraps. A node that loses its files later must not start a second cluster.
  const SetupSettings settings = setup->settings(node);
  SetupSettings first_run = settings;
  first_run["cluster"] = {node + "=" + settings.at("peer-advertise").front()};
  if (!setup->flags().mode.empty()) first_run["mode"] = {setup->flags().mode};
  const bool is_service = setup->flags().is_service;
  if (is_service) first_run["log-level"] = {"error"};
  Result<void> done = create_first_keys(*setup, node);
  int status = EXIT_FAILURE;
  if (done) {
    done = fail(ErrorCode::shutting_down, "The cluster was not created.");
    const auto take_admin = [&](const std::string& admin_token) {
      done = setup->write_settings(settings);
      if (done) print_next_steps(*setup, node, admin_token, restored->text);
      if (!done || is_service) ::kill(::getpid(), SIGTERM);
    };
    status = setup->serve(first_run, take_admin, is_restored ? &restored->settings : nullptr);
  }
  if (done) return is_service ? setup->start() : status;
  setup->remove_node(node);
  return report_setup_failure(done.error());
}

}  // namespace quorate
