// Runs the scripts that the shell reads from files and from standard input. Each stops at its first
// error, reports it, and then returns false.
#pragma once

#include <string>
#include <string_view>

#include "clients/cli/shell/sql_shell.hpp"

namespace quorate {

// Runs a file in a shell of its own, for .read.
bool run_file(SqlShell& parent, const std::string& path, const std::string& encoding);
bool run_standard_input(SqlShell& shell);
bool run_text(SqlShell& shell, std::string_view text);

}  // namespace quorate
