// `quorate cluster upgrade`
#pragma once

#include <functional>

#include "clients/cpp/client_command.hpp"

namespace quorate {

void add_upgrade_command(CLI::App& cluster, std::function<int()>& chosen);

}  // namespace quorate
