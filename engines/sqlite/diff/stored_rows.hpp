// Reads the rows of a table in one state.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "engines/sqlite/diff/row_decoder.hpp"

namespace quorate::diff {

struct StoredRows {
  // In their stored order, while `visit` returns true.
  void for_each(const std::function<bool(const DecodedRow&)>& visit) const;
  // For a table with rowids.
  std::optional<DecodedRow> last() const;

  const DatabaseImage& image;
  const RowLayout& layout;
  // 0 for no rows.
  PageNumber root = 0;
};

// Returns the layout of one of SQLite's own tables, which have no key.
RowLayout plain_layout(const std::vector<std::string>& columns);

}  // namespace quorate::diff
