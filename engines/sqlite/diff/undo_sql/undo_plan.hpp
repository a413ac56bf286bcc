// Decides what a script must do to put back all that was there in the earlier of two states, while
// the writes after the later one stay. Decision 0046 has the reasons.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "engines/sqlite/diff/undo_sql/table_triggers.hpp"

namespace quorate::diff {

// A full-text table whose texts are read from one of its own tables, and written through it.
struct TextTable {
  std::string name;
  // Its names for the columns of that table.
  std::vector<std::string> columns;
};

struct UndoPlan {
  bool is_empty() const {
    return tables.empty() && early.empty() && late.empty() && rebuilt.empty() && counters.empty();
  }

  const StateComparison& comparison;
  bool skips_conflicts = false;
  // Those with a difference, children first.
  std::vector<ReversedTable> tables = {};
  // These two are by the names of those tables.
  std::map<std::string, TableTriggers> triggers = {};
  std::map<std::string, TextTable> text_tables = {};
  // Of the earlier state.
  std::vector<ForeignKey> foreign_keys = {};
  // What the mistake has dropped, and the script creates before and after it writes the rows.
  std::vector<Definition> early = {};
  std::vector<Definition> late = {};
  std::vector<std::string> rebuilt = {};
  // Those that the mistake has lowered or dropped.
  ImageSchema::Counters counters = {};
  // With `skips_conflicts`: a sentence for each object that stays as it is.
  std::vector<std::string> left = {};
  std::vector<std::string> notes = {};
};

// The comparison must be of all tables, and must outlive the plan. `chosen` is empty for all.
// Throws precondition_failed, with the cause.
UndoPlan plan_undo(const StateComparison& comparison,
                   const std::set<std::string, TableNameOrder>& chosen, bool skips_conflicts);

}  // namespace quorate::diff
