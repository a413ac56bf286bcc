// `quorate db log` and `quorate db diff`
#pragma once

#include <functional>

#include "clients/cpp/client_command.hpp"

namespace quorate {

// Adds them to the group `db`.
void add_diff_commands(CLI::App& group, std::function<int()>& chosen);

}  // namespace quorate
