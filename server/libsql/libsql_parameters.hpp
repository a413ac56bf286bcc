// SQLite numbers all placeholders of a statement, also those with a name, and libSQL's clients rely
// on that. Quorate's engines take arguments either by number or by name.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/sql/sql_lexer.hpp"
#include "core/cluster/cluster_config.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate {

// The name of each parameter as it is written, in the order of their numbers; empty for a plain "?"
// and for a number that is left out. Error: limit_exceeded.
Result<std::vector<std::string>> parameter_names(std::string_view sql, SqlDialect dialect,
                                                 const CoreLimits& limits);

// Makes the positional arguments of a statement fit its named placeholders, if it has both. Error:
// limit_exceeded.
Result<void> bind_names_by_position(Statement& statement, SqlDialect dialect,
                                    const CoreLimits& limits);

}  // namespace quorate
