#pragma once

#include <functional>

namespace CLI {
class App;
}

namespace quorate {

// Adds `quorate user` and `quorate token`. They set `chosen` to what has to run, which returns the
// exit code.
void add_account_commands(CLI::App& app, std::function<int()>& chosen);

}  // namespace quorate
