// The rows of one table that differ between two states. Rows are paired by their primary key, or
// else by their rowid. Values are equal only if their types and bytes are.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "engines/sqlite/diff/shared_pages.hpp"
#include "engines/sqlite/diff/stored_rows.hpp"
#include "engines/sqlite/pages/layout/page_changes.hpp"

namespace quorate::diff {

using RowCounts = pages::BatchSummary::Rows;

struct TableDifference {
  // Gets null for a state that lacks the row. Returns whether more are wanted.
  using Visit = std::function<bool(const DecodedRow* before, const DecodedRow* after)>;

  // Those of both states.
  std::vector<std::string> columns() const;
  // Each call reads all pages that are not shared.
  void for_each_row(const Visit& visit) const;
  RowCounts count() const;

  std::string name;
  // The root is 0 in a state that lacks the table.
  StoredRows before;
  StoredRows after;
  const SharedPages& shared;
  // Leaves out inserted and changed rows.
  bool is_only_deleted = false;
};

inline std::uint64_t total_of(const RowCounts& rows) {
  return rows.inserted + rows.changed + rows.deleted;
}

}  // namespace quorate::diff
