// The command lines of Docker and Compose.
//
// Threads: any.
#pragma once

#include <string>
#include <vector>

#include "base/util/error.hpp"

namespace quorate::volume {

// Takes what follows `docker`. It names the daemon, since the user's context may name another.
std::vector<std::string> docker_command(std::vector<std::string> words);

// Blocks. Error: precondition_failed, if Compose is missing or too old.
Result<void> check_compose_version();
// Blocks. From then on, docker_command() starts the plugin itself. That halves the cost of a call,
// since `docker` would run it twice.
void find_compose_plugin();

}  // namespace quorate::volume
