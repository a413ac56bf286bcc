// Checks that a statement which is run again answers as before.
#pragma once

#include "protocol/sql/transaction.hpp"

namespace quorate {

// Returns what counts as the statement's answer. Error: version_conflict, if it was another one
// before.
Result<StatementResult> check_repetition(const Statement& statement, Result<StatementResult> done);

}  // namespace quorate
