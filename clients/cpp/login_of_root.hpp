// Logs root in to the node that runs as a service on this machine.
//
// Threads: any. It blocks for a second at most.
#pragma once

#include "clients/cpp/api_client.hpp"

namespace quorate {

// The options must be the defaults. They stay so without such a node, and for other users. A server
// at the default URL is ignored, because any local user could run it.
void take_login_of_root(ClientOptions& options);

// Whether this machine has such a node, and this user is another.
bool is_node_only_for_root();

// Whether that server lets this client manage databases without a login. Makes one short attempt.
bool needs_no_login(const std::string& url, const std::string& authorities);

}  // namespace quorate
