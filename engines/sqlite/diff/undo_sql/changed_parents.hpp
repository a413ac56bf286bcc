// Writes the SQL that finds the parents which may be other rows than before a mistake. Two states
// do not tell an edited row from a new one that has its key. So a parent is the same only if it has
// all its earlier values once the script is done, or if the user says so.
#pragma once

#include <string>
#include <vector>

#include "engines/sqlite/diff/undo_sql/undo_stage.hpp"

namespace quorate::diff {

class ChangedParents {
 public:
  // `keys` names the table of the keys that come and go. The other arguments must outlive it.
  ChangedParents(const UndoPlan& plan, const ForeignKey& key, std::string keys,
                 const std::vector<UndoStage>& stages);

  // A temporary table with the columns key_0, key_1 and so on.
  const std::string& name() const { return name_; }
  // Creates it, with the earlier parents of the child's staged rows.
  void write_definition(const TableDifference& child, const ScriptSink& write) const;
  // Steps of a trigger, after which the table has only the changed ones. The key of a parent that
  // the script updates counts as one that comes back, so that its children need that update.
  std::string drop_unchanged() const;

 private:
  // The plan's stage of the parent, or null.
  const UndoStage* stage(StagedRows::Action action) const;
  // Without a rowid that no column has, because a VACUUM may change it.
  std::size_t first_column() const { return layout_.has_primary_key ? 0 : 1; }
  std::string drop_restored(const UndoStage& updated) const;

  const UndoPlan& plan_;
  const ForeignKey& key_;
  const std::vector<UndoStage>& stages_;
  const RowLayout& layout_;
  const std::string keys_;
  const std::string name_;
};

// Returns the definitions of key_0, key_1 and so on, which compare as the parent's columns do.
std::string key_columns(const ForeignKey& key);
std::string key_names(const ForeignKey& key);

}  // namespace quorate::diff
