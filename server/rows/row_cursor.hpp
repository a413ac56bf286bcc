// The cursor of a page of rows: opaque text that tells where the page ended. It identifies the last
// row by its values, not by a count, so rows inserted or deleted between two pages do not shift the
// next page.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/data/value.hpp"
#include "base/util/error.hpp"

namespace quorate {

// `last` has the values that the table's rows are ordered by. The cursor consists of letters,
// digits, '-' and '_'.
std::string write_cursor(std::string_view table, const Row& last);

// Decodes a cursor. Error: malformed_request unless write_cursor() made it for this table and this
// number of values.
Result<Row> read_cursor(std::string_view cursor, std::string_view table, std::size_t values);

}  // namespace quorate
