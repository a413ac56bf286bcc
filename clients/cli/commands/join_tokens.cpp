#include "clients/cli/commands/join_tokens.hpp"

#include <CLI/CLI.hpp>
#include <cstdlib>
#include <iostream>

#include "clients/cpp/client_command.hpp"
#include "clients/cpp/duration_option.hpp"

namespace quorate {
namespace {

struct JoinTokenFlags : ServerFlags {
  unsigned expires_in_s = 3'600;
  std::string replaces;
};

std::string urls_of_running_nodes(const JsonTree& cluster) {
  std::string urls;
  for (const JsonTree& node : cluster["nodes"]) {
    if (node.value("state", "") == "running" && node.contains("url"))
      urls.append(urls.empty() ? "" : ",").append(node.value("url", ""));
  }
  return urls;
}

int print_join_command(JoinTokenFlags& flags) {
  JsonTree request{{"expires_in_s", flags.expires_in_s}};
  if (!flags.replaces.empty()) request["replaces"] = flags.replaces;
  const Result<JoinCommand> command = create_join_command(flags.server, request);
  if (!command) return report_failure(command.error().message);
  std::cerr << "Run this on the new machine. The token works once, within " << flags.expires_in_s
            << " s. To withdraw it: quorate token revoke " << command->token_id << "\n";
  // That login exists only where the node is a service.
  const bool is_service = flags.server.options.is_of_root;
  if (!is_service) std::cerr << "With the Debian package, add --service, and run it as root.\n";
  std::cout << command->line << (is_service ? " --service\n" : "\n");
  return EXIT_SUCCESS;
}

}  // namespace

Result<JsonTree> send_until_node_is_missed(const std::function<Result<JsonTree>()>& send) {
  constexpr std::chrono::seconds kMissingTime{3};
  constexpr std::chrono::milliseconds kMissingPause{400};
  return retry_until(
      SteadyTime::clock::now() + kMissingTime, kMissingPause, send, [](const Error& error) {
        return error.code == ErrorCode::identity_mismatch && error.outcome == Outcome::not_applied;
      });
}

Result<JoinCommand> create_join_command(ApiClient& server, const JsonTree& request) {
  const Result<JsonTree> cluster = server.learn_nodes();
  if (!cluster) return fail(cluster);
  const Result<JsonTree> created = send_until_node_is_missed(
      [&] { return server.send("POST", "/v1/cluster/join-tokens", request); });
  if (!created) return fail(created);
  std::string urls = urls_of_running_nodes(*cluster);
  if (urls.empty()) urls = server.url();
  // Shells expand the brackets of an IPv6 address.
  if (urls.contains('[')) urls = "'" + urls + "'";
  const auto is_replaced_witness = [&request](const JsonTree& node) {
    return node.value("id", "") == request.value("replaces", "") &&
           node.value("role", "") == "witness";
  };
  const bool is_witness = std::ranges::any_of((*cluster)["nodes"], is_replaced_witness);
  return JoinCommand{.line = "quorate cluster join " + urls + " --token " +
                             created->value("token", "") + (is_witness ? " --witness" : ""),
                     .token_id = created->value("id", "")};
}

void add_join_token_command(CLI::App& cluster, std::function<int()>& chosen) {
  const auto flags = std::make_shared<JoinTokenFlags>();
  CLI::App& command = add_client_command(
      cluster, "token", "Print a command with which one more machine can join", chosen,
      [flags] { return print_join_command(*flags); }, flags);
  command
      .add_option("--replace", flags->replaces,
                  "The new machine takes the place and the id of this node, which must be down.")
      ->type_name("NODE");
  command.add_option("--expires-in", flags->expires_in_s, "How long the token is valid.")
      ->type_name("SECONDS")
      ->transform(duration_in(DurationUnit::seconds))
      ->default_str("3600")
      ->check(CLI::PositiveNumber);
}

}  // namespace quorate
