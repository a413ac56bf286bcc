// Finds the tables that triggers keep in step with others. An undo fires no trigger, so it may
// leave them out of date. Throws SQLite::Exception.
#pragma once

#include <SQLiteCpp/Database.h>

#include <vector>

#include "core/history/undo_commands.hpp"
#include "engines/sqlite/undo/text_indexes.hpp"

namespace quorate {

// Returns the tables and views that triggers may write to, directly or through others, if such
// changes are made or reversed. The names are spelled as in the triggers.
TableNames tables_fed_by(SQLite::Database& database, const std::vector<UndoReport::Table>& changed);

}  // namespace quorate
