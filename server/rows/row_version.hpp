// Tells a counter from other data in a column named "version", such as "1.2.3" or a date. Only
// NULL and whole numbers are counted up.
#pragma once

#include <string>

#include "base/data/value.hpp"
#include "base/sql/sql_lexer.hpp"
#include "protocol/sql/table_description.hpp"

namespace quorate {

// What the column's declaration says about its values.
struct VersionKind {
  // It is not declared as an integer.
  bool may_hold_data = false;
  // It stores 1 as 1.0.
  bool has_fractions = false;
  // Its default is no counter, so a new row gets that instead of 1.
  bool has_own_default = false;
};

// PostgreSQL cannot count in a column that is not numeric.
bool has_counter(const TableDescription& table, SqlDialect dialect);

VersionKind version_kind(const ColumnDescription& column);

// Whether a client's value for the column is to be stored as it is.
bool is_version_data(const VersionKind& kind, const Value& value);

// Returns SQL for `counted` if the expression `value` is a counter, and for `value` otherwise.
std::string if_counter(const VersionKind& kind, const std::string& value,
                       const std::string& counted);

}  // namespace quorate
