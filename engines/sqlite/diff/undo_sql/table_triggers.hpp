// The triggers of a table whose rows are put back. What they wrote for the mistake is reversed as
// rows too, so they must not fire. SQL cannot switch a trigger off, but it can drop it and create
// it again within a transaction.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "engines/sqlite/diff/undo_sql/definition.hpp"
#include "engines/sqlite/diff/undo_sql/virtual_table.hpp"

namespace quorate::diff {

using Upkeeps = std::map<std::string, VirtualTable::Upkeep, TableNameOrder>;

struct TableTriggers {
  std::string table;
  // Those that the later state has. All lists are in the order in which SQLite stores them, because
  // that decides in which order they fire.
  std::vector<Definition> present = {};
  // Those that the table has in the end: the present ones, and those that the mistake has dropped.
  std::vector<Definition> final = {};
  // While the rows are written. They have only the steps that keep a virtual table up to date.
  std::vector<Definition> interim = {};
  // If not, all three lists are the same.
  bool is_replaced = false;
  // The events for which an interim trigger would go wrong under OR IGNORE: one that runs BEFORE a
  // row is refused, or whose REPLACE would be overridden.
  std::set<TriggerText::Event> cannot_ignore = {};
  // The columns that a trigger sets to the current time. A later value there owes nothing to the
  // mistake.
  std::set<std::size_t> stamps = {};
};

TableTriggers plan_triggers(const StateComparison& comparison, const ReversedTable& table,
                            const Upkeeps& upkeeps);

}  // namespace quorate::diff
