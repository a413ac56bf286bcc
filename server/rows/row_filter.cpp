#include "server/rows/row_filter.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "core/util/ascii.hpp"
#include "core/util/quoting.hpp"
#include "server/rows/url_value.hpp"
#include "server/rows/value_list.hpp"

namespace quorate {

namespace {

// An asterisk stands for any text; what LIKE has for that has to be escaped.
std::string pattern_of(std::string_view text) {
  std::string pattern;
  for (const char c : text) {
    if (c == '%' || c == '_' || c == '\\') pattern += '\\';
    pattern += c == '*' ? '%' : c;
  }
  return pattern;
}

void match_booleans(RowFilter& filter) {
  const bool is_negated = filter.comparison == "<>";
  if (!is_negated && filter.comparison != "=" && filter.comparison != "IN") return;
  for (const auto& [word, digit] : {std::pair{"true", "1"}, std::pair{"false", "0"}}) {
    if (std::ranges::count(filter.values, Value(std::string(word))) == 0) continue;
    // As text, which both engines convert to the column's type.
    filter.values.emplace_back(std::string(digit));
    filter.comparison = is_negated ? "NOT IN" : "IN";
  }
}

}  // namespace

Result<RowFilter> read_condition(const std::string& column, std::string_view type,
                                 std::string_view text) {
  constexpr std::array<std::pair<std::string_view, const char*>, 8> kComparisons{{{"eq", "="},
                                                                                  {"ne", "<>"},
                                                                                  {"lt", "<"},
                                                                                  {"lte", "<="},
                                                                                  {"gt", ">"},
                                                                                  {"gte", ">="},
                                                                                  {"like", "LIKE"},
                                                                                  {"in", "IN"}}};
  if (text == "is.null") return RowFilter{.column = column, .comparison = "IS NULL"};
  if (text == "is.not_null") return RowFilter{.column = column, .comparison = "IS NOT NULL"};
  const std::size_t dot = text.find('.');
  const auto* const found = std::ranges::find(kComparisons, text.substr(0, dot),
                                              &std::pair<std::string_view, const char*>::first);
  if (dot == std::string_view::npos || found == kComparisons.end()) {
    return fail(
        ErrorCode::malformed_request,
        "The filter for the column \"" + column +
            "\" must begin with eq., ne., lt., lte., gt., gte., like. or in., or be is.null or "
            "is.not_null.");
  }
  RowFilter filter{.column = column, .comparison = found->second};
  const std::string_view value = text.substr(dot + 1);
  if (found->first == "in") {
    Result<Row> values = read_value_list(value, type);
    if (!values) return fail(values);
    filter.values = std::move(*values);
  } else if (found->first == "like") {
    filter.values.emplace_back(pattern_of(value));
  } else {
    filter.values.push_back(value_in_url(value, type));
  }
  if (to_upper(type).starts_with("BOOL")) match_booleans(filter);
  return filter;
}

SqlText filter_sql(const std::string& table, const RowFilter& filter) {
  SqlText values;
  for (const Value& value : filter.values) values.join(", ", {.sql = "?", .values = {value}});
  if (filter.comparison.ends_with("IN")) values.sql = '(' + values.sql + ')';
  if (filter.comparison == "LIKE") values.add(" ESCAPE '\\'");
  SqlText text{.sql = table + '.' + quoted_name(filter.column) + ' ' + filter.comparison};
  return std::move(text.join(" ", values));
}

}  // namespace quorate
