// A filter for a page of rows, as in ?balance=gte.50.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/data/value.hpp"
#include "base/sql/sql_lexer.hpp"
#include "base/util/error.hpp"
#include "server/rows/sql_text.hpp"

namespace quorate {

// The value of a column compared with one or more others.
struct RowFilter {
  std::string column;
  // In SQL.
  std::string comparison;
  std::vector<Value> values = {};
  // The value is a utc_time_of(), and stored times are compared in that form too.
  bool compares_instants = false;
};

// Reads a condition such as gte.50 for a column of this declared type. Values are as
// value_in_url() reads them, and converted as for a write. eq, ne and in also match a value as it
// is written, since SQL may have stored it so. Error: malformed_request.
Result<RowFilter> read_condition(const std::string& column, std::string_view type,
                                 std::string_view text, SqlDialect dialect);

// `table` is quoted.
SqlText filter_sql(const std::string& table, const RowFilter& filter);

}  // namespace quorate
