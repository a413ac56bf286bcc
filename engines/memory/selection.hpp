// Finds the rows that match conditions, and runs SELECT.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "engines/memory/executor.hpp"
#include "protocol/sql/query.hpp"

namespace quorate {

// Returns the rowids of all rows that match the conditions, in order. Uses an index if a unique
// column is compared for equality. Errors: sql_error (no such column), statement_timeout.
Result<std::vector<std::int64_t>> matching_rows(const MemoryTable& table,
                                                const Conditions& conditions,
                                                const Execution& execution);

// Result of a SELECT: the rowids in result order, or one row of aggregates. It has its own copy of
// the table, so later changes do not affect it.
struct Selection {
  std::size_t size() const { return aggregates ? 1 : ids.size(); }
  Row row(std::size_t position) const;

  ResultHead head = {};
  MemoryTable table;
  std::vector<std::int64_t> ids = {};
  std::vector<std::size_t> columns = {};
  std::optional<Row> aggregates = {};
};

// Runs a SELECT. Errors: sql_error, statement_timeout.
Result<Selection> select_rows(const MemoryContent& content, const Select& select,
                              const Execution& execution);

// Returns all rows of a selection. Stops with truncated = true when the budget's row limit is
// reached. Errors: those of ResultBudget::add().
Result<QueryResult> read_rows(const Selection& selection, ResultBudget& budget);

}  // namespace quorate
