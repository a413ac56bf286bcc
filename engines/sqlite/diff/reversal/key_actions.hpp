// Finds the foreign keys through which a reversal would destroy values in other rows.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "engines/sqlite/undo/foreign_key.hpp"

namespace quorate::diff {

// Whether a new value in the parent ends in SET NULL or SET DEFAULT, also by way of cascades.
bool update_resets_children(const ForeignKey& key, const std::vector<ForeignKey>& all);

// Returns the SQL condition that a key which is not among the known ones refers to the parent. The
// filter is a condition for its row `k` of PRAGMA foreign_key_list.
std::string has_newer_key(const std::string& parent, const std::vector<ForeignKey>& known,
                          std::string_view filter);

}  // namespace quorate::diff
