// Handles inexact keys of WITHOUT ROWID tables. If such a table has a REAL column at a certain
// position, SQLite's pre-update hook reports a large integer in the key of an existing row as the
// nearest REAL. The key then stands for all rows whose keys are that close.
#pragma once

#include <span>
#include <string>

#include "engines/sqlite/base/raw_statement.hpp"
#include "server/door/rows/table_shape.hpp"

namespace quorate {

// Returns true if this value of the key may stand for a nearby integer.
bool is_inexact(const ColumnShape& column, const ValueView& value);

// The SQL condition that finds the rows, and its parameters.
std::string where_near(const TableShape& shape, std::span<const ValueView> key);
void bind_near(RawStatement& statement, const TableShape& shape, std::span<const ValueView> key);

}  // namespace quorate
