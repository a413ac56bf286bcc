// Answers a query that has others beside it (Query::others).
#pragma once

#include <functional>

#include "base/util/error.hpp"
#include "protocol/sql/query.hpp"

namespace quorate {

// Calls `run` with each of them, and puts the results together. The caller makes sure that all see
// the same moment. Errors: those of `run`, with the place of the query in Error::statement.
Result<QueryResult> query_parts(const Query& query,
                                const std::function<Result<QueryResult>(const Query&)>& run);

}  // namespace quorate
