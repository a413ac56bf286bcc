#include "server/rows/row_filter.hpp"

#include <algorithm>
#include <array>
#include <boost/algorithm/string/replace.hpp>
#include <utility>

#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "common/values/column_conversion.hpp"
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

// Such as 2024-05, which is less than each of its days.
bool is_month(std::string_view text) {
  return text.size() == 7 && text[4] == '-' && is_short_integer(text.substr(0, 4));
}

// SQLite stores times as text, with a space or a T, and in any zone. A date alone compares as text.
void compare_as_instants(RowFilter& filter, bool is_equality, Row& values) {
  constexpr std::size_t kDateBytes = 10;
  for (std::size_t i = values.size(); i-- > 0;) {
    const auto* const text = std::get_if<std::string>(&values[i]);
    if (text == nullptr || text->size() <= kDateBytes) continue;
    const std::optional<std::string> utc = utc_time_of(*text);
    if (!utc || (is_equality && utc == *text)) continue;
    (is_equality ? values.emplace_back() : values[i]) = *utc;
    filter.compares_instants = !is_equality;
  }
}

// The first term lets an index serve it: no zone is a day away from UTC.
SqlText instant_filter_sql(const std::string& column, const RowFilter& filter) {
  const std::string near = filter.comparison.starts_with('>')
                               ? " >= ifnull(date(?, '-1 day'), '')"
                               : " < ifnull(date(?, '+2 days'), 'A')";
  const std::string fraction =
      "rtrim(printf('%.9f', CAST('0' || substr(" + column + ", 20) AS REAL)), '0')";
  const std::string utc = "CASE WHEN " + column + " LIKE '____-__-__%' THEN datetime(" + column +
                          ") || rtrim(substr(" + fraction + ", 2), '.') END";
  const std::string compared = ' ' + filter.comparison + " ?";
  return {.sql = column + near + " AND ifnull(" + utc + compared + ", " + column + compared + ')',
          .values = Row(3, filter.values.front())};
}

Result<void> convert_values(RowFilter& filter, std::string_view type, SqlDialect dialect) {
  const ColumnKind kind = column_kind(type, dialect);
  if (!is_numeric(kind) && kind != ColumnKind::boolean && kind != ColumnKind::date) return {};
  const bool is_negated = filter.comparison == "<>";
  const bool is_equality = is_negated || filter.comparison == "=" || filter.comparison == "IN";
  // Any number can be compared, also one that the column cannot store.
  ColumnConversion conversion(filter.column, is_numeric(kind) ? "NUMERIC" : std::string(type),
                              {.dialect = is_numeric(kind) ? SqlDialect::postgres : dialect,
                               .accept_option = {},
                               .decimal_advice = "Write it as 1234.5."});
  conversion.spelling() = {.is_settled = true, .presumes_point = kind != ColumnKind::integer};
  const bool takes_month =
      kind == ColumnKind::date && (filter.comparison == "<" || filter.comparison == ">=");
  Row values;
  for (const Value& given : filter.values) {
    const auto* const text = std::get_if<std::string>(&given);
    const bool is_plain =
        text == nullptr ? kind != ColumnKind::date : takes_month && is_month(*text);
    Result<Value> converted = is_plain ? given : conversion.from_value(given);
    if (converted && *converted == Value())
      converted = fail(ErrorCode::malformed_request,
                       "The filter on " + quoted_name(filter.column) + " has no value.");
    // The list of `in` can have any text, in quotes.
    const bool is_ambiguous =
        !converted && text != nullptr && filter.comparison != "IN" &&
        (is_numeric(kind)
             ? is_spelled_number(*text)
             : kind == ColumnKind::date && read_spelled_date(*text, DateOrder::day_first));
    if (!converted && (!is_equality || is_ambiguous)) {
      boost::algorithm::replace_last(converted.error().message, "NUMERIC", type);
      return fail(converted);
    }
    const bool is_changed = converted && *converted != given;
    if (is_changed) values.push_back(*converted);
    if (!is_changed || (is_equality && dialect == SqlDialect::sqlite)) values.push_back(given);
  }
  if (kind == ColumnKind::date && dialect == SqlDialect::sqlite)
    compare_as_instants(filter, is_equality, values);
  if (values.size() > 1) filter.comparison = is_negated ? "NOT IN" : "IN";
  filter.values = std::move(values);
  return {};
}

}  // namespace

Result<RowFilter> read_condition(const std::string& column, std::string_view type,
                                 std::string_view text, SqlDialect dialect) {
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
    return filter;
  } else {
    filter.values.push_back(value_in_url(value, type));
  }
  if (auto converted = convert_values(filter, type, dialect); !converted) return fail(converted);
  return filter;
}

SqlText filter_sql(const std::string& table, const RowFilter& filter) {
  const std::string column = table + '.' + quoted_name(filter.column);
  if (filter.compares_instants) return instant_filter_sql(column, filter);
  SqlText values;
  for (const Value& value : filter.values) values.join(", ", {.sql = "?", .values = {value}});
  if (filter.comparison.ends_with("IN")) values.sql = '(' + values.sql + ')';
  if (filter.comparison == "LIKE") values.add(" ESCAPE '\\'");
  SqlText text{.sql = column + ' ' + filter.comparison};
  return std::move(text.join(" ", values));
}

}  // namespace quorate
