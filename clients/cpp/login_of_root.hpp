// Logs root in to the node that runs as a service on this machine.
//
// Threads: any. It blocks for a second at most.
#pragma once

#include "clients/cpp/api_client.hpp"

namespace quorate {

// The options must be the defaults. They stay so without such a node, for other users, and if they
// lead to a server that asks for no login, as in earlier releases. Any local user could run such
// a server, so a command that would run its files as root sets `is_preferred`, which ignores it.
void take_login_of_root(ClientOptions& options, bool is_preferred);

// Whether that server lets this client manage databases without a login. Makes one short attempt.
bool needs_no_login(const std::string& url, const std::string& authorities);

}  // namespace quorate
