// Finds the parents that the rows of a child table had before a mistake.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "engines/sqlite/diff/state_comparison.hpp"

namespace quorate::diff {

// Returns the key's columns in the child or in the parent, or none if one of them is generated.
std::vector<std::size_t> columns_of_key(const RowLayout& layout, const ForeignKey& key,
                                        std::string ForeignKey::Part::* name);

// Gets a value of the key, and its row. That is null if there was none, as in an application that
// does not enforce its foreign keys. It has only NULLs if the parent's key is generated.
using TakeParent = std::function<void(const Row& key, const Row* parent)>;

// Passes on each value of the key that a row of the child has lost since the earlier state, but for
// those whose parents are among the deleted rows of `restored`, which may be null.
void for_each_earlier_parent(const StateComparison& comparison, const ForeignKey& key,
                             const TableDifference& child, const TableDifference* restored,
                             const TakeParent& take);

}  // namespace quorate::diff
