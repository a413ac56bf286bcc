// Decides whether SQL can reverse the difference of the chosen tables, and what its user must know.
#pragma once

#include <string>
#include <vector>

#include "engines/sqlite/diff/reversal/reversed_table.hpp"

namespace quorate::diff {

struct ReversalPlan {
  // Those with a difference, children first.
  std::vector<ReversedTable> tables = {};
  std::vector<ForeignKey> foreign_keys = {};
  bool fires_triggers = false;
  bool has_virtual_table = false;
  std::vector<std::string> notes = {};
};

// The comparison must outlive the plan. Throws precondition_failed, with the cause.
ReversalPlan plan_reversal(const StateComparison& comparison, bool fires_triggers);

}  // namespace quorate::diff
