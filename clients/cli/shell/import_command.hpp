// .import: its options, and what it tells the user.
#pragma once

#include <string>
#include <vector>

#include "clients/cli/shell/sql_shell.hpp"

namespace quorate {

// Returns false if it has failed, which it has then reported.
bool run_import(const SqlShell& shell, const std::vector<std::string>& arguments);

}  // namespace quorate
