// Writes the SQL that reverses staged rows as a whole, with the application's triggers in place. A
// trigger on the temporary table acts on each row that is updated there.
#pragma once

#include <string>
#include <string_view>

#include "engines/sqlite/diff/reversal/reversal_plan.hpp"
#include "engines/sqlite/diff/reversal/staged_rows.hpp"

namespace quorate::diff {

class ReversalStage : public StagedRows {
 public:
  // The plan must outlive it.
  ReversalStage(const ReversalPlan& plan, std::size_t table, Action action)
      : StagedRows(plan.tables[table], table, action), plan_(plan) {}

  std::size_t table() const { return &table_ - plan_.tables.data(); }

  // Creates the temporary table and its trigger.
  std::string definition() const;
  // A query for the first keys that are in the way, because an error message cannot have them.
  std::string list_conflicts() const;

  // These four are steps of a trigger.
  std::string checks_before() const;
  std::string run() const {
    return checks_of_children() + "  UPDATE " + name_ + " SET row_id = row_id;\n";
  }
  // Resets what triggers have changed in these rows since, such as a count of their children.
  std::string correct() const;
  std::string checks_after() const;

 private:
  std::string_view conflict_policy() const;
  std::string statement() const;
  std::string changes_parent_of(const ForeignKey& key) const;
  std::string checks_of_children() const;
  std::string checks_of_parents() const;
  std::string correcting_trigger() const;

  const ReversalPlan& plan_;
};

}  // namespace quorate::diff
