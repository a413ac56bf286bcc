// The difference of a table's pages, with its rows as the history records them: in the format of
// value_bytes, with the stored generated columns and the hidden rowid.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/history/history_block.hpp"
#include "engines/sqlite/diff/table_difference.hpp"

namespace quorate::diff {

class RecordedDifference {
 public:
  // A row is empty in a state that lacks it.
  using Visit = std::function<void(std::string_view before, std::string_view after)>;

  // The table must have these columns in both states. Both arguments must outlive it.
  RecordedDifference(const TableDifference& table, const HistoryTable& recorded);

  const HistoryTable& recorded() const { return recorded_; }
  void for_each_row(const Visit& visit) const;

 private:
  std::string bytes_of(const DecodedRow* row) const;

  const TableDifference& table_;
  const HistoryTable& recorded_;
  // Of both states. It has the generated columns too.
  RowLayout layout_;
  // Of the recorded columns in a decoded row; nullopt for the hidden rowid.
  std::vector<std::optional<std::size_t>> places_;
};

}  // namespace quorate::diff
