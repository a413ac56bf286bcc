// `quorate volume`: lists, exports, moves and restores the volumes of a cluster.
#pragma once

#include <functional>

namespace CLI {
class App;
}

namespace quorate {

// Sets `chosen` to what has to run, which returns the exit code.
void add_volume_commands(CLI::App& app, std::function<int()>& chosen);

}  // namespace quorate
