// Two states of a table do not say whether a row that differs was updated, or whether another row
// has taken its key. This finds the signs of the second: more rows were deleted than keys are gone,
// or a row's other values have moved to another key.
//
// Everything here may throw SQLite::Exception and ThrownError.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstdint>
#include <string_view>

#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/diff/blocks/recorded_difference.hpp"

namespace quorate {

class ReplacedRows {
 public:
  // Reads the whole difference. `deleted` counts the rows that were deleted in between.
  ReplacedRows(const diff::RecordedDifference& difference, std::uint64_t deleted);

  // Takes the rows that have one key in the two states.
  bool may_be_replaced(std::string_view before, std::string_view after);

 private:
  void count(std::string_view row, bool is_earlier);
  bool has_moved(std::string_view row);
  std::int64_t digest_without_key(std::string_view row) const;

  const HistoryTable& layout_;
  // Counts the rows that differ in each state, by their values outside the key.
  SQLite::Database scratch_;
  RawStatement count_;
  RawStatement find_;
  bool has_hidden_deletes_ = false;
};

}  // namespace quorate
