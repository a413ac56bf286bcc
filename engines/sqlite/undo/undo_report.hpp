// Describes what a reversal has done. Throws SQLite::Exception.
#pragma once

#include "core/history/undo_commands.hpp"
#include "engines/sqlite/undo/net_changes.hpp"

namespace quorate {

// Sets the report's tables, changes and conflicts.
void describe_reversal(NetChanges& changes, UndoReport& report);

}  // namespace quorate
