// `quorate config list`, `get`, `set` and `unset`
#pragma once

#include <functional>

namespace CLI {
class App;
}

namespace quorate {

// Sets `chosen` if the command line names one of them.
void add_setting_commands(CLI::App& config, std::function<int()>& chosen);

}  // namespace quorate
