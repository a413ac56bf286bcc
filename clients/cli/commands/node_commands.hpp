// `quorate node list`, `remove`, `transfer` and `wait`
#pragma once

#include <functional>

namespace CLI {
class App;
}

namespace quorate {

// Sets `chosen` if the command line names one of them.
void add_node_commands(CLI::App& app, std::function<int()>& chosen);

}  // namespace quorate
