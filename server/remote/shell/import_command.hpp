// .import: its options, and what it tells the user.
#pragma once

#include <string>
#include <vector>

#include "server/remote/shell/shell_session.hpp"

namespace quorate {

Result<void> run_import(ShellSession& session, const std::vector<std::string>& arguments);

}  // namespace quorate
