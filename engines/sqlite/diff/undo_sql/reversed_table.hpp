// A table whose earlier rows a script puts back.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engines/sqlite/diff/state_comparison.hpp"
#include "engines/sqlite/schema/trigger_text.hpp"

namespace quorate::diff {

struct ReversedTable {
  // Reads all of its difference. Returns why SQL cannot write these rows, or an empty text.
  std::string survey();
  // Whether its reversal fires the triggers of this event.
  bool fires(TriggerText::Event event) const;

  const TableDifference* difference = nullptr;
  // Its CREATE TABLE in the later state, unless that lacks it.
  std::string definition;
  RowCounts rows = {};
  // The columns that differ in any changed row.
  std::set<std::size_t> changed_columns = {};
};

// Returns why a script cannot name the table's rows, or an empty text.
std::string obstacle_in_layout(const std::string& table, const RowLayout& layout);

// A table then comes before those that it refers to, unless they form a cycle.
void put_children_first(std::vector<ReversedTable>& tables, const std::vector<ForeignKey>& keys);

inline constexpr std::string_view kForkAdvice =
    " `quorate db create --from --at` and `quorate volume export --at` give the earlier data.";

// Throws precondition_failed. The advice is sentences, each after a space.
[[noreturn]] void refuse_reversal(const std::string& table, const std::string& cause,
                                  std::string_view advice = kForkAdvice);

// Returns the first of these keywords that the SQL has, or an empty text.
std::string_view first_keyword(std::string_view sql,
                               std::initializer_list<std::string_view> keywords);

}  // namespace quorate::diff
