#include "server/history/shapes/shape_condition.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "base/util/quoting.hpp"

namespace quorate {
namespace {

void append_test_sql(Query& query, const std::string& table, const RowFilter& filter) {
  const bool is_list = filter.comparison.ends_with("IN");
  query.sql += quoted_name(table) + '.' + quoted_name(filter.column) + ' ' + filter.comparison;
  if (is_list) query.sql += " (";
  for (const Value& value : filter.values) {
    query.sql += &value == filter.values.data() ? " ?" : ", ?";
    query.parameters.positional.push_back(value);
  }
  if (is_list) query.sql += ')';
  if (filter.comparison == "LIKE") query.sql += " ESCAPE '\\'";
}

}  // namespace

void ShapeCondition::append_sql(Query& query, const std::string& table) const {
  if (kind == Kind::test) return append_test_sql(query, table, filter);
  query.sql += kind == Kind::negation ? "NOT (" : "(";
  if (parts.empty()) query.sql += kind == Kind::all ? '1' : '0';
  for (const ShapeCondition& part : parts) {
    if (&part != parts.data()) query.sql += kind == Kind::all ? " AND " : " OR ";
    part.append_sql(query, table);
  }
  query.sql += ')';
}

std::vector<RowFilter> ShapeCondition::equalities() const {
  if (kind == Kind::test && (filter.comparison == "=" || filter.comparison == "IN"))
    return {filter};
  std::vector<RowFilter> found;
  if (kind != Kind::all) return found;
  for (const ShapeCondition& part : parts) {
    for (RowFilter& each : part.equalities()) found.push_back(std::move(each));
  }
  return found;
}

std::size_t ShapeCondition::cost_per_byte() const {
  std::size_t cost = kind == Kind::test ? cost_of_filter(filter) : 0;
  for (const ShapeCondition& part : parts) cost += part.cost_per_byte();
  return cost;
}

bool ShapeCondition::bind(const HistoryTable& table) {
  if (kind != Kind::test)
    return std::ranges::all_of(parts, [&table](ShapeCondition& part) { return part.bind(table); });
  matcher = std::make_shared<const RowMatcher>(std::vector{filter});
  Result<BoundFilters> filters = matcher->bind(table);
  if (filters) bound = std::move(*filters);
  return filters.has_value();
}

std::optional<bool> ShapeCondition::evaluate(const RowImage& row) const {
  if (kind == Kind::test) {
    // No constant is NULL.
    if (std::holds_alternative<Null>(row[column]) && !filter.values.empty()) return std::nullopt;
    return bound.matches(row);
  }
  if (kind == Kind::negation) return parts.front().evaluate(row).transform(std::logical_not());
  const bool decisive = kind == Kind::any;
  std::optional<bool> result = !decisive;
  for (const ShapeCondition& part : parts) {
    const std::optional<bool> value = part.evaluate(row);
    if (value == decisive) return decisive;
    if (!value) result.reset();
  }
  return result;
}

}  // namespace quorate
