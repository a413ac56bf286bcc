// Responses with rows of a table: a single row with its version, or a page of rows.
#pragma once

#include <optional>
#include <string>

#include "base/json/json_writer.hpp"
#include "protocol/sql/query.hpp"
#include "server/http/http_message.hpp"
#include "server/rows/row_layout.hpp"
#include "server/rows/row_page.hpp"

namespace quorate {

// Returns the version of the row, or NULL if it has none.
Value version_of(const RowLayout& layout, const Row& row);

// Returns the row as a JSON object, with an ETag header. `row` starts with
// layout.columns.
HttpResponse row_response(unsigned status, const RowLayout& layout, const Row& row,
                          IntegerStyle integers);

// Like row_response() with status 201, plus a Location header if the row's key can be written in a
// path.
HttpResponse created_response(const std::string& path_prefix, const RowLayout& layout,
                              const Row& row, IntegerStyle integers);

// Returns {"rows":[...],"next_cursor":...,"index":...}, with "total" if the page counts.
// Error: limit_exceeded, if the cursor would be too long for a URL.
Result<std::string> page_json(const RowPage& page, const QueryResult& result,
                              IntegerStyle integers);

// Returns {"rows_affected":...,"rows":[...],"index":...}
std::string batch_json(const RowLayout& layout, const WriteReceipt& receipt, bool has_rows,
                       IntegerStyle integers);

}  // namespace quorate
