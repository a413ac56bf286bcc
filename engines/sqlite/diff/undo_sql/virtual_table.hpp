// Decides how a virtual table, such as a full-text index, gets back what a mistake has changed. Its
// own tables are never written to: later writes have rearranged them, and SQLite may forbid it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "engines/sqlite/diff/undo_sql/reversed_table.hpp"

namespace quorate::diff {

class VirtualTable {
 public:
  enum class Upkeep : std::uint8_t {
    none,
    // It stores its texts, and those are reversed as rows.
    rows,
    // The steps of the application's triggers that write to it run for the reversed rows.
    triggers,
    // The mistake has not changed it, so only updates concern it.
    update_triggers,
    rebuild,
    impossible,
  };

  // The table is one of the earlier state. All arguments must outlive it.
  VirtualTable(const StateComparison& comparison, const ImageSchema::Table& table,
               const std::vector<ReversedTable>& reversed);

  // Whether it indexes one of the reversed tables, or their triggers write to it.
  bool is_fed() const { return !feeders_.empty() || content_ != nullptr; }
  // Whether the mistake has changed or dropped it.
  bool has_changed() const { return has_changed_; }
  Upkeep upkeep() const;
  // With Upkeep::rows: the table that has its texts, and its own names for that table's columns.
  std::string text_table() const { return table_.listed.name + "_content"; }
  const std::vector<std::string>& text_columns() const { return text_columns_; }

 private:
  struct Feeder {
    const ReversedTable& table;
    // Each has only its steps that write here.
    std::vector<TriggerText> triggers;
  };

  void find_feeders(const ReversedTable& table);
  bool follows_its_triggers(const Feeder& feeder) const;
  bool indexes_changed_column() const;
  bool has_more_changes_than_feeders() const;

  const StateComparison& comparison_;
  const ImageSchema::Table& table_;
  bool has_changed_ = false;
  bool is_dropped_ = false;
  std::vector<std::string> text_columns_;
  std::vector<Feeder> feeders_;
  // The reversed table that it takes its texts from, or null.
  const ReversedTable* content_ = nullptr;
};

// Returns the virtual table whose data this table has or may have, or null. Of another program's
// module, only the usual prefix is known.
const ImageSchema::Table* virtual_owner_of(const ImageSchema& schema,
                                           const ImageSchema::Table& table);

}  // namespace quorate::diff
