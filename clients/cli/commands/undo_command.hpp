// quorate undo
#pragma once

#include <functional>

#include "clients/cpp/client_command.hpp"

namespace quorate {

// If it is on the command line, it sets `chosen` to what runs it.
void add_undo_command(CLI::App& app, std::function<int()>& chosen);

}  // namespace quorate
