// `quorate cluster init`
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <iostream>
#include <sstream>

#include "clients/cli/commands/join_tokens.hpp"
#include "server/cli/cluster_commands.hpp"
#include "server/cli/node_setup.hpp"
#include "server/cli/own_address.hpp"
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

// Prints it at once, so that no line of the log comes between.
void print_next_steps(const NodeSetup& setup, const NodeId& node, const std::string& admin_token) {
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

int run_cluster_init(SetupFlags flags) {
  const NodeId node = flags.node.empty() ? "n1" : flags.node;
  Result<NodeSetup> setup = NodeSetup::plan(std::move(flags), "`quorate cluster init`");
  if (!setup) return report_setup_failure(setup.error());
  if (setup->is_done()) return setup->start();
  if (auto prepared = setup->prepare(only_own_address); !prepared)
    return report_setup_failure(prepared.error());

  // Only this run bootstraps. A node that loses its files later must not start a second cluster.
  const NodeSettings settings = setup->settings(node);
  NodeSettings first_run = settings;
  first_run["cluster"] = {node + "=" + settings.at("peer-advertise").front()};
  const bool is_service = setup->flags().is_service;
  if (is_service) first_run["log-level"] = {"error"};
  Result<void> done = create_first_keys(*setup, node);
  int status = EXIT_FAILURE;
  if (done) {
    done = fail(ErrorCode::shutting_down, "The cluster was not created.");
    status = setup->serve(first_run, [&](const std::string& admin_token) {
      done = setup->write_settings(settings);
      if (done) print_next_steps(*setup, node, admin_token);
      if (!done || is_service) ::kill(::getpid(), SIGTERM);
    });
  }
  if (done) return is_service ? setup->start() : status;
  setup->remove_node(node);
  return report_setup_failure(done.error());
}

}  // namespace quorate
