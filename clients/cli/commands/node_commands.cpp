#include "clients/cli/commands/node_commands.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <iostream>

#include "base/util/waiting.hpp"
#include "clients/cli/status/cluster_table.hpp"
#include "clients/cli/terminal/terminal.hpp"
#include "clients/cli/terminal/text_table.hpp"
#include "clients/cpp/client_command.hpp"
#include "clients/cpp/duration_option.hpp"

namespace quorate {
namespace {

constexpr std::chrono::milliseconds kNodeWaitPause{200};
// Short enough that the client continues with the next URL if a node hangs.
constexpr std::chrono::seconds kNodeStatusTime{10};

struct NodeFlags : ServerFlags {
  std::string node;
  bool is_json = false;
  bool needs_safe_to_stop = false;
  unsigned count = 0;
  unsigned timeout_s = 60;
};

int list_nodes(NodeFlags& flags) {
  flags.server.options.time = kNodeStatusTime;
  const Result<JsonTree> cluster = flags.server.learn_nodes();
  if (!cluster) return report_failure(cluster.error().message);
  if (!(*cluster)["leader"].is_string())
    std::cerr << "quorate: There is no leader, so this is only what one node knows.\n";
  if (flags.is_json)
    std::cout << (*cluster)["nodes"].dump(2) << "\n";
  else
    std::cout << draw_nodes(*cluster, terminal_width());
  return EXIT_SUCCESS;
}

int remove_node(NodeFlags& flags) {
  const Result<JsonTree> cluster = flags.server.learn_nodes();
  if (!cluster) return report_failure(cluster.error().message);
  const Result<JsonTree> removed =
      flags.server.send("DELETE", "/v1/cluster/nodes/" + url_encoded(flags.node));
  if (!removed) return report_failure(removed.error().message);
  std::cout << "Removed node " << flags.node << ". Stop its process if it still runs.\n";
  const auto left = std::ranges::count_if((*cluster)["nodes"], [&flags](const JsonTree& node) {
    return node.value("id", "") != flags.node;
  });
  if (left < 3)
    std::cerr << "quorate: With fewer than three nodes, the cluster stops when one fails.\n";
  return EXIT_SUCCESS;
}

// Returns null if there is none.
JsonTree node_to_lead(const JsonTree& cluster, const std::string& wanted) {
  JsonTree best;
  for (const JsonTree& node : cluster["nodes"]) {
    if (node.value("id", "") == wanted) return node;
    const bool can_lead = wanted.empty() && node.value("role", "") == "follower" &&
                          node.value("state", "") == "running";
    if (can_lead && (best.is_null() || node["lag"] < best["lag"])) best = node;
  }
  return best;
}

int transfer_leadership(NodeFlags& flags) {
  const Result<JsonTree> cluster = flags.server.learn_nodes();
  if (!cluster) return report_failure(cluster.error().message);
  const JsonTree node = node_to_lead(*cluster, flags.node);
  if (node.is_null() && flags.node.empty())
    return report_failure("No follower is running that could lead. See `quorate node list`.");
  const std::string id = node.is_null() ? flags.node : node.value("id", "");
  const Result<JsonTree> moved = flags.server.send("POST", "/v1/cluster/leader", {{"node", id}});
  if (!moved) return report_failure(moved.error().message);
  std::cout << "Node " << id << " is the leader.\n";
  for (const JsonTree& other : (*cluster)["nodes"]) {
    if (other.value("preferred_leader", false) && other.value("id", "") != id) {
      std::cerr << "quorate: Node " << other.value("id", "")
                << " is the preferred leader. While it is healthy, it takes leadership back after "
                   "--hand-back-after-ms.\n";
    }
  }
  return EXIT_SUCCESS;
}

// Returns an empty text if the node is ready.
std::string why_not_ready(const JsonTree& node, bool needs_safe_to_stop) {
  const std::string name = "Node " + node.value("id", "");
  if (node.value("state", "") != "running")
    return name + " is in the state " + node.value("state", "") + ". " + node.value("detail", "");
  if (node.value("role", "") == "learner") return name + " does not vote yet.";
  const JsonTree verdict = node.value("safe_to_stop", JsonTree::object());
  if (!needs_safe_to_stop || verdict.value("ok", false)) return {};
  return name + " is not safe to stop. " + verdict.value("detail", "");
}

std::string what_is_awaited(const JsonTree& cluster, const NodeFlags& flags) {
  if (!cluster["leader"].is_string()) return "The cluster has no leader.";
  const JsonTree commits =
      cluster.value("health", JsonTree::object()).value("can_commit", JsonTree{{"ok", true}});
  if (!commits.value("ok", false))
    return "The cluster cannot commit. " + commits.value("detail", "");
  bool is_found = flags.node.empty();
  for (const JsonTree& node : cluster["nodes"]) {
    if (!flags.node.empty() && node.value("id", "") != flags.node) continue;
    is_found = true;
    if (std::string why = why_not_ready(node, flags.needs_safe_to_stop); !why.empty()) return why;
  }
  if (!is_found) return "Node " + flags.node + " is not a member of this cluster.";
  if (cluster["nodes"].size() >= flags.count) return {};
  return "The cluster has " + std::to_string(cluster["nodes"].size()) + " of " +
         std::to_string(flags.count) + " nodes.";
}

int wait_for_nodes(NodeFlags& flags) {
  flags.server.options.time = kNodeStatusTime;
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(flags.timeout_s);
  bool is_refused = false;
  std::string why;
  const bool is_over = poll_until(deadline, kNodeWaitPause, [&] {
    const Result<JsonTree> cluster = flags.server.learn_nodes();
    is_refused = !cluster && (cluster.error().code == ErrorCode::not_permitted ||
                              cluster.error().code == ErrorCode::malformed_request ||
                              cluster.error().code == ErrorCode::identity_mismatch);
    why = cluster ? what_is_awaited(*cluster, flags) : cluster.error().message;
    return is_refused || why.empty();
  });
  if (is_over) return is_refused ? report_failure(why) : EXIT_SUCCESS;
  return report_failure("Timed out after " + std::to_string(flags.timeout_s) + " s. " +
                        on_one_line(why));
}

}  // namespace

void add_node_commands(CLI::App& app, std::function<int()>& chosen) {
  CLI::App& nodes =
      *app.add_subcommand("node", "List, remove and wait for nodes; transfer leadership");
  nodes.require_subcommand(1);
  const auto flags = std::make_shared<NodeFlags>();
  const auto add = [&](const char* name, const char* purpose, int (*run)(NodeFlags&)) -> CLI::App& {
    return add_client_command(
        nodes, name, purpose, chosen, [flags, run] { return run(*flags); }, flags);
  };
  add("list", "Show each node's role, state and address", list_nodes)
      .add_flag("--json", flags->is_json, "Print the nodes as JSON.");
  add("remove", "Remove a node for good, and refuse its certificate", remove_node)
      .add_option("node", flags->node, "The node's id.")
      ->type_name("NODE")
      ->required();
  add("transfer", "Transfer leadership to another node", transfer_leadership)
      .add_option("node", flags->node, "By default, the follower with the least lag.")
      ->type_name("NODE");
  CLI::App& wait =
      add("wait", "Wait until nodes run and vote, and the cluster can commit", wait_for_nodes);
  wait.add_option("node", flags->node, "By default, all nodes.")->type_name("NODE");
  wait.add_option("--count", flags->count, "Also wait until the cluster has this many nodes.")
      ->type_name("N");
  wait.add_flag("--safe-to-stop", flags->needs_safe_to_stop,
                "Also wait until the cluster can commit without the node.");
  wait.add_option("--timeout", flags->timeout_s, "Exit with 1 after this long.")
      ->type_name("SECONDS")
      ->transform(duration_in(DurationUnit::seconds))
      ->default_str("60")
      ->check(CLI::PositiveNumber);
}

}  // namespace quorate
