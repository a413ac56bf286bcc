// Recursive-descent parser for the memory engine's subset of SQL (syntax.hpp).
#pragma once

#include <string_view>

#include "base/util/error.hpp"
#include "engines/memory/syntax.hpp"

namespace quorate {

// Parses exactly one statement. Errors: sql_error; forbidden_sql, for statements that no engine
// accepts from a client.
Result<ParsedStatement> parse_statement(std::string_view sql);

}  // namespace quorate
