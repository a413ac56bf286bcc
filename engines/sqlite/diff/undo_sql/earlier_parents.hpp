// Finds the references that had no parent even before a mistake, as in an application that does not
// enforce its foreign keys. Such rows come back as they were.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "engines/sqlite/diff/state_comparison.hpp"

namespace quorate::diff {

// Returns the key's columns in the child or in the parent, or none if one of them is generated.
std::vector<std::size_t> columns_of_key(const RowLayout& layout, const ForeignKey& key,
                                        std::string ForeignKey::Part::* name);

// Passes on each value of the key that a deleted or changed row of the child had in the earlier
// state, and no row of the parent. Reads the parent until it has found all others.
void for_each_absent_parent(const StateComparison& comparison, const ForeignKey& key,
                            const TableDifference& child,
                            const std::function<void(const Row&)>& take);

}  // namespace quorate::diff
