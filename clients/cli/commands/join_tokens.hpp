// `quorate cluster token`
#pragma once

#include <functional>
#include <string>

#include "clients/cpp/api_client.hpp"

namespace CLI {
class App;
}

namespace quorate {

struct JoinCommand {
  // To run on the new machine.
  std::string line;
  std::string token_id;
};

// Repeats a request for a few seconds while it is refused with identity_mismatch. A leader takes
// over a second to miss a silent node, also after each election, and until then refuses to replace
// it.
Result<JsonTree> send_until_node_is_missed(const std::function<Result<JsonTree>()>& send);

// Creates a join token with this body of POST /v1/cluster/join-tokens. The command names the nodes
// that are running.
Result<JoinCommand> create_join_command(ApiClient& server, const JsonTree& request);

// Sets `chosen` if the command line names the command.
void add_join_token_command(CLI::App& cluster, std::function<int()>& chosen);

}  // namespace quorate
