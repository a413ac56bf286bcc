// Reads the part of PostgreSQL's WHERE that a shape may have: columns compared with constants,
// joined by AND, OR and NOT. No text of the client reaches the database as SQL.
#pragma once

#include <string_view>

#include "core/history/history_block.hpp"
#include "server/history/shapes/shape_condition.hpp"
#include "server/history/shapes/shape_request.hpp"

namespace quorate {

// Errors: malformed_request, which says where and what is supported; limit_exceeded.
Result<ShapeCondition> parse_where(std::string_view text, const WhereParameters& parameters,
                                   const HistoryTable& table);

}  // namespace quorate
