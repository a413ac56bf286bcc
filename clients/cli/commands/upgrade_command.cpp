#include "clients/cli/commands/upgrade_command.hpp"

#include <cstdlib>
#include <iostream>
#include <memory>

namespace quorate {
namespace {

int run_cluster_upgrade(ServerFlags& flags) {
  const Result<JsonTree> done =
      flags.server.send("POST", "/v1/cluster/upgrade", JsonTree::object());
  if (!done && done.error().code == ErrorCode::not_found)
    return report_failure(
        "That node runs an earlier release. Install this one on every node first.");
  if (!done) return report_failure(done.error().message);
  std::cout << "The cluster is upgraded. Its nodes cannot go back to release 0.4.\n";
  return EXIT_SUCCESS;
}

}  // namespace

void add_upgrade_command(CLI::App& cluster, std::function<int()>& chosen) {
  const auto flags = std::make_shared<ServerFlags>();
  add_client_command(
      cluster, "upgrade", "Finish a rolling upgrade, which ends the way back", chosen,
      [flags] { return run_cluster_upgrade(*flags); }, flags);
}

}  // namespace quorate
