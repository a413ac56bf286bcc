// Writes the SQL that follows one foreign key through an undo. The script gives the same result
// whether its connection enforces foreign keys or not: it leaves no new orphan, gives no row
// another parent, and starts no cascade into a row that it has not staged.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "engines/sqlite/diff/undo_sql/changed_parents.hpp"

namespace quorate::diff {

class Reference {
 public:
  // The key is one of the plan's. All arguments must outlive it.
  Reference(const UndoPlan& plan, std::size_t key, const std::vector<UndoStage>& stages,
            Conflicts& conflicts);

  // Whether a staged row gets a reference, and whether a parent loses its key.
  bool restores_children() const;
  bool removes_parents() const;
  const ForeignKey& key() const { return key_; }

  // Creates a temporary table for the parents' keys that come and go.
  void write_definition(const ScriptSink& write) const;
  std::string removal() const;
  // Both are steps of a trigger. All keys link their rows before any row is left.
  std::string link_rows() const;
  std::string leave_rows() const;

 private:
  // The staged rows of the parent or the child in which the key's columns may differ.
  struct Side {
    const UndoStage& stage;
    std::vector<std::size_t> columns;
  };

  void add_side(const UndoStage& stage, std::string ForeignKey::Part::* name,
                std::vector<Side>& sides) const;
  std::string key_differs(const Side& side) const;
  std::string matches(const Side& side, std::string_view state) const;
  std::string leave_orphans(const Side& child) const;

  const UndoPlan& plan_;
  const ForeignKey& key_;
  const std::size_t number_;
  const std::string name_;
  Conflicts& conflicts_;
  const ChangedParents changed_;
  std::vector<Side> parents_;
  std::vector<Side> children_;
};

}  // namespace quorate::diff
