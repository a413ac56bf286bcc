// The order of a page of rows, as in ?order=year.desc.nullsfirst,title.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/util/error.hpp"
#include "protocol/sql/query.hpp"
#include "protocol/sql/table_description.hpp"
#include "server/rows/row_layout.hpp"

namespace quorate {

struct RowOrder {
  std::string column;
  bool descending = false;
  bool nulls_first = true;
  bool may_be_null = true;
  // The table's key may tell apart texts that this column's collation takes for equal.
  bool may_hide_ties = false;
};

// Returns the columns that `list` names, followed by those that identify a row, which ascend.
// Error: malformed_request.
Result<std::vector<RowOrder>> read_row_order(std::string_view list, const TableDescription& table,
                                             const RowLayout& layout);

// What SQLite's indexes on a table have. It affects the cost of a page, never its rows.
struct IndexedColumns {
  std::vector<std::string> names = {};
  bool has_descending = false;
};

Query select_indexed_columns(const std::string& table);
// Takes the result of that query.
IndexedColumns indexed_columns_in(const QueryResult& result);

}  // namespace quorate
