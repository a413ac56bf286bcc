// Optimistic locking by a row's entity tag, which has a digest of its
// values. The engines cannot compute that digest, so a change first reads the row that has the
// client's tag, and its statement then demands exactly those values.
#pragma once

#include <string>

#include "base/sql/sql_words.hpp"
#include "protocol/sql/query.hpp"
#include "server/rows/row_layout.hpp"
#include "server/rows/row_sql.hpp"

namespace quorate {

// Returns 32 hexadecimal digits in quotes, after the version and a hyphen if the row has an integer
// there. `row` starts with layout.columns. The digits depend on their names, and on the type and
// every byte of their values.
std::string tag_of(const RowLayout& layout, const Row& row);

// Like select_row(), with what same_content() needs at the end of the row.
Query select_content(const RowLayout& layout, const RowKey& key, SqlDialect dialect);

// Holds only for a row with the same values as `row`, which select_content() has returned.
// Collations and conversions between types make nothing equal here.
RowCondition same_content(const RowLayout& layout, const Row& row, SqlDialect dialect);

// Holds for no row, and differs from tag to tag.
RowCondition no_content(std::string tag);

}  // namespace quorate
