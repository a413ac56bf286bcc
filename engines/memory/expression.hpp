// Evaluates the memory engine's expressions.
#pragma once

#include <cstdint>
#include <random>
#include <vector>

#include "base/util/error.hpp"
#include "engines/memory/content.hpp"
#include "engines/memory/syntax.hpp"

namespace quorate {

// What an expression can refer to besides the row.
struct Scope {
  const std::vector<const Value*>* parameters = nullptr;
  std::int64_t clock_us = 0;
  std::mt19937_64* random = nullptr;
};

// Checks that the table has all columns in the expression. `table` may be null if no columns are
// allowed. Errors: sql_error.
Result<void> check_columns(const Expression& expression, const TableDefinition* table);

// Evaluates an expression that has passed check_columns(). `row` may be null if it passed with a
// null table.
Value evaluate(const Expression& expression, const Scope& scope, const TableDefinition* table,
               const Row* row);

// Returns whether `left comparison right` is true. It is not if either operand is NULL.
bool holds(const Value& left, Condition::Operator comparison, const Value& right);

}  // namespace quorate
