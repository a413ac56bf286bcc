// Writes the SQL that puts back staged rows, cell by cell. Whatever follows removal() below
// returns steps of a trigger.
#pragma once

#include <cstdint>
#include <string>

#include "engines/sqlite/diff/undo_sql/conflicts.hpp"
#include "engines/sqlite/diff/undo_sql/staged_rows.hpp"
#include "engines/sqlite/diff/undo_sql/undo_plan.hpp"

namespace quorate::diff {

class UndoStage : public StagedRows {
 public:
  // The ids of its rows follow `last_id`. The plan and the conflicts must outlive it.
  UndoStage(const UndoPlan& plan, std::size_t table, Action action, std::uint64_t last_id,
            Conflicts& conflicts);

  const ReversedTable& table() const { return table_; }
  // The SQL for the id of a staged row.
  std::string id_of(const std::string& staged) const;

  // Creates the temporary table, and the trigger that writes each row that is updated there.
  std::string definition() const;
  std::string removal() const;

  // Takes later edits into the staged rows. Their two states are then the present row, and the row
  // that is wanted.
  std::string take_later_edits() const;
  std::string leave_where(const std::string& condition, std::string_view what) const;
  std::string leave_missing_rows() const;
  // Only after all deletions.
  std::string leave_used_keys() const;
  std::string run() const;
  std::string list_left_rows() const;
  std::string check_written_rows() const;

 private:
  std::string cause(std::string_view what) const { return conflicts_.cause(title_, what); }
  std::string shown_key() const;
  std::string is_same_row() const;
  std::string list_changed_cells(std::size_t number) const;
  std::string merge_edits() const;
  std::string statement() const;
  std::string statement_for_texts() const;

  const UndoPlan& plan_;
  Conflicts& conflicts_;
  const std::uint64_t last_id_;
  // Null for an ordinary table.
  const TextTable* const texts_;
  // The table, as the application knows it.
  const std::string title_;
};

}  // namespace quorate::diff
