// Comments with which Atlas and Liquibase decide whether SQL runs, or how a file is read.
#pragma once

#include <string_view>

#include "base/sql/sql_lexer.hpp"
#include "base/util/error.hpp"

namespace quorate {

// Error: the file has a directive that would be ignored here, and whose tool might therefore run
// other SQL. The message starts with "Line".
Result<void> check_directives(std::string_view file, SqlDialect dialect);

}  // namespace quorate
