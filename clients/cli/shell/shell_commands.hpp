// The shell's commands, which begin with a dot.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "clients/cli/shell/sql_shell.hpp"

namespace quorate {

// Accepts an unambiguous abbreviation of the name. Returns false if the command has failed, which
// it has then reported.
bool run_shell_command(SqlShell& shell, std::string_view line);

std::vector<std::string> shell_command_names();

}  // namespace quorate
