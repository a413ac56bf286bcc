// Writes the SQL that reads a page, so that its cost does not depend on where the page is.
//
// No database seeks to "after this row" once NULLs or mixed directions are involved. So the rows
// are split into ranges that an index can seek to, which are read in turn until the page is full.
// After (5, 17) in the order a.desc,id, they are: a = 5 AND id > 17; a < 5; a IS NULL.
//
// An index on `a` that is read backwards has equal values in the wrong order of `id`, and SQLite
// would sort all of them to return a few. So such a range is cut at its edge, the value that the
// index has two pages on. The few rows before the edge are sorted, and those at it are a new range.
#pragma once

#include <cstddef>
#include <string>

#include "server/rows/row_page.hpp"
#include "server/rows/sql_text.hpp"

namespace quorate {

struct PageSql {
  // The WITH clause that `rows` and `all` need.
  SqlText with;
  // A SELECT of the page's rows, in order. It has the columns page.layout.selected.
  SqlText rows;
  // The name of the rows that meet the filters, on all pages.
  std::string all;
};

PageSql write_page_sql(const RowPage& page, std::size_t limit);

// What PageSql calls this column of page.layout.selected.
std::string page_column(const RowPage& page, const std::string& column);

}  // namespace quorate
