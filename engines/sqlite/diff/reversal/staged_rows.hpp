// Writes the SQL for the rows of one table that a reversal deletes, updates or inserts. They wait
// in a temporary table, whose trigger acts on each row that is updated there.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "engines/sqlite/diff/reversal/reversal_plan.hpp"

namespace quorate::diff {

// Returns a step of a trigger that ends the transaction if the condition holds.
std::string rollback_if(const std::string& condition, const std::string& cause);

class StagedRows {
 public:
  // In the order in which they run, which frees unique values before they are needed.
  enum class Action : std::uint8_t { remove, update, insert };

  // The plan must outlive it.
  StagedRows(const ReversalPlan& plan, std::size_t table, Action action);

  const std::string& name() const { return name_; }
  Action action() const { return action_; }
  std::size_t table() const { return &table_ - plan_.tables.data(); }
  std::uint64_t count() const;

  // Creates the temporary table and its trigger.
  std::string definition() const;
  // Appends a row of VALUES for it.
  void append_row(std::string& sql, const DecodedRow* before, const DecodedRow* after) const;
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
  std::string column(std::size_t number) const;
  std::string staged_key(std::size_t number) const;
  std::string has_null_key(const std::string& staged) const;
  std::string has_key(const std::string& row, const std::string& staged) const;
  std::string is_exactly(std::size_t number, const std::string& staged) const;
  std::string has_values(std::string_view state) const;
  std::string row_exists(const std::string& more) const;
  std::string for_any(const std::string& condition) const;
  std::string lacks_columns() const;
  std::string_view conflict_policy() const;
  std::string statement() const;
  std::string insertion() const;
  std::string changes_parent_of(const ForeignKey& key) const;
  std::string checks_of_children() const;
  std::string checks_of_parents() const;
  std::string correcting_trigger() const;

  const ReversalPlan& plan_;
  const ReversedTable& table_;
  const RowLayout& layout_;
  const Action action_;
  const std::string name_;
  // The table's quoted name.
  const std::string target_;
};

}  // namespace quorate::diff
