// How the API presents the rows of a table: their columns, what identifies a row, and the order of
// pages.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/data/value.hpp"
#include "base/sql/sql_lexer.hpp"
#include "base/util/error.hpp"
#include "protocol/sql/table_description.hpp"
#include "server/rows/row_version.hpp"

namespace quorate {

struct RowLayout {
  std::string table;
  // Columns of a row as clients see it.
  std::vector<std::string> columns;
  // Those of them that hold JSON.
  std::vector<std::string> json_columns = {};
  // Columns read for each row: `columns`, followed by the row id if it is only needed for ordering.
  std::vector<std::string> selected;
  // Positions in `columns` of the values that identify a row, in key order.
  std::vector<std::size_t> key;
  // Positions in `selected` of the values that rows are ordered by. No two rows are equal in all of
  // them.
  std::vector<std::size_t> order;
  // Position in `columns` of the version.
  std::optional<std::size_t> version = {};
  VersionKind kind_of_version = {};
  SqlDialect dialect = SqlDialect::sqlite;

  bool has_column(std::string_view column) const;
};

// Rows of a table without a primary key are identified by their row id, which becomes the first
// column. If a table has both a primary key and a row id, the row id breaks ties between equal
// keys, because a key can contain NULLs. Error: not_a_table.
Result<RowLayout> layout_of(const TableDescription& table);

// A retry gets the rows of the first attempt, and the table may have been altered since. Returns
// the layout of rows with these columns, or nullopt if `layout` has them. It may lack a key.
std::optional<RowLayout> former_layout(const RowLayout& layout,
                                       const std::vector<std::string>& columns);

// Returns a malformed_request that lists the table's columns.
Error unknown_column(const RowLayout& layout, std::string_view column);

// Returns the values at these positions.
Row pick(const Row& row, const std::vector<std::size_t>& positions);

}  // namespace quorate
