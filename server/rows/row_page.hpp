// A page of a table's rows as a request describes it: which rows, in which order, with which
// columns, and with which rows of other tables.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/util/error.hpp"
#include "protocol/sql/query.hpp"
#include "server/rows/row_access.hpp"
#include "server/rows/row_embedding.hpp"
#include "server/rows/row_filter.hpp"
#include "server/rows/row_layout.hpp"
#include "server/rows/row_options.hpp"
#include "server/rows/row_order.hpp"

namespace quorate {

struct RowPage {
  // `selected` has the columns, those of the order, and those that embedded rows need.
  RowLayout layout;
  std::vector<RowFilter> filters = {};
  // No two rows are equal in all of them.
  std::vector<RowOrder> order = {};
  // If nullopt, the order is taken to have an index.
  std::optional<IndexedColumns> indexed = {};
  // If false, it is read with one short statement, whatever that costs.
  bool may_seek = true;
  std::vector<EmbeddedRows> embedded = {};
  // What a cursor is for.
  std::string cursor_name = {};
  // The values of `order` in the last row of the page before; empty for the first page.
  Row last = {};
  std::size_t limit = 0;
  // Whether to count the rows that meet the filters, on all pages.
  bool counts = false;
};

// Errors: malformed_request.
Result<RowPage> choose_page(const RowOptions& options, const RowTable& table);

// Error: malformed_request, if the rows have a member of that name already.
Result<void> embed(RowPage& page, EmbeddedRows embedded);

// The result is truncated if there are more rows. `others` has the embedded ones, with the value of
// `own_column` that they belong to at the end, and then the count.
Query select_page(const RowPage& page, std::size_t max_embedded);

}  // namespace quorate
