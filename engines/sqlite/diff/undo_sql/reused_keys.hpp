// Two states do not tell a row that was edited from a new one that has its key. But without
// AUTOINCREMENT, SQLite gives a rowid away again only once the table's last row has been deleted.
#pragma once

#include <string>

#include "engines/sqlite/diff/undo_sql/undo_plan.hpp"

namespace quorate::diff {

// Returns a step of a trigger that adds a note unless the last row is still as it was. It is empty
// if the table never reuses a key. The plan must update rows of the table.
std::string note_reused_keys(const UndoPlan& plan, const std::string& table);

}  // namespace quorate::diff
