// Finds the foreign keys through which a reversal would destroy values in other rows.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "engines/sqlite/undo/foreign_key.hpp"

namespace quorate::diff {

// Whether a new value in the parent ends in SET NULL or SET DEFAULT, also by way of cascades.
bool update_resets_children(const ForeignKey& key, const std::vector<ForeignKey>& all);

// Returns the SQL condition that a key which is not among the known ones refers to the parent, and
// has an action for the event: "delete" or "update".
std::string has_newer_action(const std::string& parent, std::string_view event,
                             const std::vector<ForeignKey>& known);

}  // namespace quorate::diff
