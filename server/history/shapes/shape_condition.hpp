// A shape's `where`, in two forms that select the same rows: as SQL for the initial rows, and as a
// test for those of the history.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "protocol/sql/query.hpp"
#include "server/history/feeds/row_matcher.hpp"

namespace quorate {

struct ShapeCondition {
  // Without parts, `all` is true and `any` is false.
  enum class Kind : std::uint8_t { all, any, negation, test };

  Kind kind = Kind::all;
  std::vector<ShapeCondition> parts = {};

  // Of a test: the place of its column, and the comparison in SQLite's SQL.
  std::size_t column = 0;
  RowFilter filter = {};
  // Of a test, once it is bound.
  std::shared_ptr<const RowMatcher> matcher = {};
  BoundFilters bound = {};

  // Appends the condition to the query's SQL and parameters.
  void append_sql(Query& query, const std::string& table) const;
  // Returns tests for equality that every row of the shape passes.
  std::vector<RowFilter> equalities() const;
  // See Interest::cost_per_byte.
  std::size_t cost_per_byte() const;

  // Takes affinities and collations from a table of the history. Returns false if it lacks a
  // column.
  bool bind(const HistoryTable& table);
  // Returns nullopt for SQL's NULL. Precondition: it is bound.
  std::optional<bool> evaluate(const RowImage& row) const;
  bool holds_for(const RowImage& row) const { return evaluate(row) == true; }
};

}  // namespace quorate
