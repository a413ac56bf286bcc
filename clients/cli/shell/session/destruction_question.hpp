// Asks the user at a terminal before a statement destroys data. Blocks.
#pragma once

#include "clients/cli/shell/session/destructive_sql.hpp"
#include "clients/cli/shell/session/shell_session.hpp"

namespace quorate {

// Prints what would be lost, and which other tables the statement reaches, as far as the user may
// read that. Returns true for yes, and without asking if there is no such table to destroy.
bool confirm_destruction(ShellSession& session, const DestructiveSql& statement);

}  // namespace quorate
