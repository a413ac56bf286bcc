// Notices when the rowids of a table without a primary key may no longer pair its rows.
#pragma once

#include "engines/sqlite/diff/state_comparison.hpp"

namespace quorate::diff {

// Returns whether a VACUUM or a schema change may have given rows other rowids. `table` is one of
// the comparison's. It may read the whole difference again.
bool may_be_renumbered(const StateComparison& comparison, const TableDifference& table);

}  // namespace quorate::diff
