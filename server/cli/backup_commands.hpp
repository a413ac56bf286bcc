// `quorate backup` and `quorate restore`.
#pragma once

#include <functional>

namespace CLI {
class App;
}

namespace quorate {

void add_backup_commands(CLI::App& app, std::function<int()>& chosen);

}  // namespace quorate
