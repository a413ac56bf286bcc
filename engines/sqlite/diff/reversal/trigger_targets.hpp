// Finds the tables that triggers write to, from their SQL.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "engines/sqlite/diff/image_schema.hpp"

namespace quorate::diff {

// Includes those of every trigger on a table or view that is found, whether it would fire or not.
std::set<std::string, TableNameOrder> targets_of_triggers(
    const ImageSchema& schema, std::vector<const ImageSchema::Object*> triggers);

}  // namespace quorate::diff
