// A later write may have fired a trigger that counts or sums the mistaken rows. An undo keeps what
// that has stored, so the user must know where to look.
#pragma once

#include <string>
#include <vector>

#include "engines/sqlite/diff/undo_sql/reversed_table.hpp"

namespace quorate::diff {

// Returns a sentence for each of the tables from which triggers compute values.
std::vector<std::string> note_derived_values(const ImageSchema& schema,
                                             const std::vector<ReversedTable>& tables);

}  // namespace quorate::diff
