// Runs parsed statements on the content of a memory database.
#pragma once

#include "engines/common/result_budget.hpp"
#include "engines/common/statement_reach.hpp"
#include "engines/memory/content.hpp"
#include "engines/memory/expression.hpp"
#include "engines/memory/syntax.hpp"
#include "protocol/sql/query.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate {

// State of a running transaction or query.
struct Execution {
  Scope scope;
  Deadline deadline = Deadline::max();
  // Rowid of the last inserted row; 0 if there is none.
  std::int64_t last_insert_id = 0;
};

// Runs a statement within a transaction. On failure, the content is left half-changed, and the
// caller must go back to a copy. Errors: sql_error, constraint_failed, forbidden_sql,
// statement_timeout, result_too_large.
Result<StatementResult> run_statement(MemoryContent& content, const ParsedStatement& parsed,
                                      Execution& execution, TouchedRows& touched,
                                      ResultBudget& budget);

// Returns what the statement touches.
StatementReach reach_of(const ParsedStatement& parsed);

// Returns true for UPDATE and DELETE, where touching no row is a version conflict.
bool conflicts_without_rows(const ParsedStatement& parsed);

}  // namespace quorate
