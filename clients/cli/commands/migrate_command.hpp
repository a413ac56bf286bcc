#pragma once

#include <functional>

namespace CLI {
class App;
}

namespace quorate {

// Adds `quorate migrate`. It sets `chosen` to what has to run, which returns the exit code.
void add_migrate_command(CLI::App& app, std::function<int()>& chosen);

}  // namespace quorate
