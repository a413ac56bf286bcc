// Writes the SQL that reverses a difference.
//
// The sqlite3 shell continues after an error, and a script may be cut short. So the script only
// fills temporary tables, until one statement at its end checks and changes all rows.
#pragma once

#include "engines/sqlite/diff/reversal/reversal_plan.hpp"
#include "engines/sqlite/diff/reversal/staged_rows.hpp"

namespace quorate::diff {

void write_reversal_script(const ReversalPlan& plan, const ScriptSink& write);

}  // namespace quorate::diff
