// `quorate vacuum`: gives the free pages of a cluster's database back to the file system.
#pragma once

#include <functional>

#include "clients/cpp/client_command.hpp"

namespace quorate {

// Sets `chosen` if the command is given.
void add_vacuum_command(CLI::App& app, std::function<int()>& chosen);

}  // namespace quorate
