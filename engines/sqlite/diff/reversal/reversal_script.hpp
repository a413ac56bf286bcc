// Writes the SQL that reverses a difference.
//
// The sqlite3 shell continues after an error, and a script may be cut short. So the script only
// fills temporary tables, until one statement at its end checks and changes all rows.
#pragma once

#include <functional>
#include <string_view>

#include "engines/sqlite/diff/reversal/reversal_plan.hpp"

namespace quorate::diff {

// Passes the script on in chunks of whole lines.
void write_reversal_script(const ReversalPlan& plan,
                           const std::function<void(std::string_view)>& write);

}  // namespace quorate::diff
