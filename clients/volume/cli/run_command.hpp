// quorate run
#pragma once

#include <functional>

#include "clients/cpp/client_command.hpp"

namespace quorate {

// Sets `chosen` if the command line has the command.
void add_run_command(CLI::App& app, std::function<int()>& chosen);

}  // namespace quorate
