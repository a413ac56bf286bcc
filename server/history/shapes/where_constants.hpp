// Gives the constants of a shape's `where` the meaning that they have in PostgreSQL.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/history/history_block.hpp"
#include "server/history/shapes/shape_condition.hpp"
#include "server/history/shapes/shape_values.hpp"

namespace quorate {

// Returns nullopt unless the text is a finite decimal number.
std::optional<Value> numeric_value(std::string_view text);

// `comparison` is PostgreSQL's, and that of the result SQLite's. Error: malformed_request, with a
// message that lacks its subject.
Result<ShapeCondition> where_test(const HistoryColumn& column, std::string comparison,
                                  std::vector<Value> values);

}  // namespace quorate
