// Decides whether SQL can reverse the difference of the chosen tables, and what its user must know.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engines/sqlite/diff/state_comparison.hpp"

namespace quorate::diff {

struct ReversedTable {
  const TableDifference* difference = nullptr;
  // Its CREATE TABLE in the later state.
  std::string definition;
  RowCounts rows = {};
  // The columns that differ in any changed row.
  std::set<std::size_t> changed_columns = {};
  // The words and names in the triggers that would fire; empty if none would.
  std::set<std::string, TableNameOrder> trigger_words = {};
};

struct ReversalPlan {
  // Those with a difference. A table comes before those that it refers to, unless they form a
  // cycle.
  std::vector<ReversedTable> tables = {};
  std::vector<ForeignKey> foreign_keys = {};
  bool fires_triggers = false;
  std::vector<std::string> notes = {};
};

// The comparison must outlive the plan. Throws precondition_failed, with the cause.
ReversalPlan plan_reversal(const StateComparison& comparison, bool fires_triggers);

// Returns the first of these keywords that the SQL has, or an empty text.
std::string_view first_keyword(std::string_view sql,
                               std::initializer_list<std::string_view> keywords);

}  // namespace quorate::diff
