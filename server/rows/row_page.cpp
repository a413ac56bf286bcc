#include "server/rows/row_page.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "core/util/ascii.hpp"
#include "core/util/quoting.hpp"
#include "server/json/rows_json.hpp"
#include "server/rows/row_cursor.hpp"
#include "server/rows/row_sql.hpp"

namespace quorate {
namespace {

std::unexpected<Error> bad(std::string message) {
  return fail(ErrorCode::malformed_request, std::move(message));
}

std::vector<std::string> split(std::string_view list) {
  std::vector<std::string> items;
  for (const auto item : std::views::split(list, ','))
    items.emplace_back(std::string_view(item.begin(), item.end()));
  return items;
}

bool has_column(const RowLayout& layout, std::string_view column) {
  return std::ranges::find(layout.columns, column) != layout.columns.end();
}

std::unexpected<Error> no_column(const RowLayout& layout, const std::string& column) {
  std::string message = "The table \"" + layout.table + "\" has no column \"" + column + "\"";
  for (const std::string& each : layout.columns)
    message += (each == layout.columns.front() ? ". It has: " : ", ") + each;
  return bad(message + ".");
}

Result<std::vector<RowFilter>> read_filters(const RowOptions& options, const RowTable& table) {
  const RowLayout& layout = table.layout;
  std::vector<RowFilter> filters;
  for (const auto& [name, text] : options.filters) {
    std::string column = name;
    std::string_view condition = text;
    if (name == kWhere) {
      // Columns may have dots in their names.
      column.clear();
      for (const std::string& each : layout.columns) {
        if (each.size() >= column.size() && text.starts_with(each + '.')) column = each;
      }
      if (column.empty()) return no_column(layout, text.substr(0, text.find('.')));
      condition.remove_prefix(column.size() + 1);
    }
    if (!has_column(layout, column)) return no_column(layout, column);
    Result<RowFilter> filter = read_condition(column, condition);
    if (!filter) return fail(filter);
    const ColumnDescription* const known = table.description.find_column(column);
    if (known != nullptr && to_upper(known->type).starts_with("BOOL")) match_booleans(*filter);
    filters.push_back(std::move(*filter));
  }
  return filters;
}

Result<std::vector<RowOrder>> read_order(const std::vector<std::string>& items,
                                         const RowTable& table) {
  std::vector<RowOrder> order;
  const auto add = [&](std::string column, bool descending) {
    if (std::ranges::find(order, column, &RowOrder::column) != order.end()) return;
    const ColumnDescription* const known = table.description.find_column(column);
    // A row id is never NULL, and neither is a key that takes its place.
    const bool is_id =
        known == nullptr || (known->key_position != 0 && table.description.row_id.empty());
    order.push_back({.column = std::move(column),
                     .descending = descending,
                     .may_be_null = !is_id && !known->not_null});
  };
  for (const std::string& item : items) {
    const bool is_plain = has_column(table.layout, item);
    const bool descending = !is_plain && item.ends_with(".desc");
    const bool has_suffix = descending || (!is_plain && item.ends_with(".asc"));
    const std::string column = has_suffix ? item.substr(0, item.rfind('.')) : item;
    if (!has_column(table.layout, column)) return no_column(table.layout, column);
    add(column, descending);
  }
  for (const std::size_t position : table.layout.order) add(table.layout.selected[position], false);
  return order;
}

void select_too(RowLayout& layout, const std::string& column) {
  if (std::ranges::find(layout.selected, column) == layout.selected.end())
    layout.selected.push_back(column);
}

// Builds SQL together with its parameters.
struct SqlText {
  std::string sql;
  Row values;

  void add_value(const Value& value) {
    sql += '?';
    values.push_back(value);
  }
};

std::string column_of(const RowLayout& layout, const std::string& column) {
  return quoted_name(layout.table) + '.' + quoted_name(column);
}

bool is_null(const Value& value) {
  return std::holds_alternative<Null>(value);
}

// Adds the condition for what comes after this value of the column. NULL comes first, and last if
// the order is descending. Returns false if nothing does.
bool add_after(SqlText& text, const std::string& column, const RowOrder& order,
               const Value& value) {
  if (is_null(value)) {
    if (!order.descending) text.sql += column + " IS NOT NULL";
    return !order.descending;
  }
  text.sql += (order.descending && order.may_be_null ? "(" : "") + column +
              (order.descending ? " < " : " > ");
  text.add_value(value);
  if (order.descending && order.may_be_null) text.sql += " OR " + column + " IS NULL)";
  return true;
}

// Selects what comes after the last row of the page before. Databases use an index for a comparison
// of whole rows, but it says nothing about NULL.
void add_rest(SqlText& text, const RowPage& page) {
  const std::vector<RowOrder>& order = page.order;
  const bool descending = order.front().descending;
  const bool is_simple = std::ranges::none_of(page.last, is_null) &&
                         std::ranges::none_of(order, [&](const RowOrder& each) {
                           return each.descending != descending || (descending && each.may_be_null);
                         });
  if (is_simple) {
    std::string columns;
    for (const RowOrder& each : order)
      columns += (columns.empty() ? "" : ", ") + column_of(page.layout, each.column);
    text.sql += "(" + columns + (descending ? ") < (" : ") > (");
    for (std::size_t i = 0; i < order.size(); ++i) {
      text.sql += i == 0 ? "" : ", ";
      text.add_value(page.last[i]);
    }
    text.sql += ")";
    return;
  }
  const RowOrder& first = order.front();
  if (!is_null(page.last.front()) && !(first.descending && first.may_be_null)) {
    // Implied by the rest, but here an index helps.
    text.sql += column_of(page.layout, first.column) + (first.descending ? " <= " : " >= ");
    text.add_value(page.last.front());
    text.sql += " AND ";
  }
  text.sql += "(";
  bool is_first = true;
  for (std::size_t i = 0; i < order.size(); ++i) {
    SqlText part;
    for (std::size_t equal = 0; equal < i; ++equal) {
      part.sql += column_of(page.layout, order[equal].column);
      part.sql += is_null(page.last[equal]) ? " IS NULL" : " = ";
      if (!is_null(page.last[equal])) part.add_value(page.last[equal]);
      part.sql += " AND ";
    }
    if (!add_after(part, column_of(page.layout, order[i].column), order[i], page.last[i])) continue;
    text.sql += (std::exchange(is_first, false) ? "" : " OR ") + part.sql;
    text.values.insert(text.values.end(), part.values.begin(), part.values.end());
  }
  text.sql += is_first ? "1 = 0)" : ")";
}

// The table and the filters.
SqlText filtered_rows(const RowPage& page) {
  SqlText text{.sql = " FROM " + quoted_name(page.layout.table), .values = {}};
  const char* before = " WHERE ";
  for (const RowFilter& filter : page.filters) {
    text.sql += std::exchange(before, " AND ") + column_of(page.layout, filter.column) + ' ' +
                filter.comparison;
    const bool is_list = filter.comparison.ends_with("IN");
    for (std::size_t i = 0; i < filter.values.size(); ++i) {
      text.sql += !is_list ? " " : i == 0 ? " (" : ", ";
      text.add_value(filter.values[i]);
    }
    if (is_list) text.sql += ')';
    if (filter.comparison == "LIKE") text.sql += " ESCAPE '\\'";
  }
  return text;
}

// Everything after the list of columns.
SqlText rows_of(const RowPage& page) {
  SqlText text = filtered_rows(page);
  if (!page.last.empty()) {
    text.sql += page.filters.empty() ? " WHERE " : " AND ";
    add_rest(text, page);
  }
  const char* before = " ORDER BY ";
  for (const RowOrder& each : page.order) {
    text.sql += std::exchange(before, ", ") + column_of(page.layout, each.column);
    if (each.descending) text.sql += " DESC";
    // PostgreSQL has it the other way round.
    if (each.may_be_null) text.sql += each.descending ? " NULLS LAST" : " NULLS FIRST";
  }
  text.sql += " LIMIT ";
  text.add_value(static_cast<std::int64_t>(page.limit) + 1);
  return text;
}

}  // namespace

Result<RowPage> choose_page(const RowOptions& options, const RowTable& table) {
  RowPage page{.layout = table.layout, .limit = options.limit, .counts = options.counts};
  Result<std::vector<RowFilter>> filters = read_filters(options, table);
  if (!filters) return fail(filters);
  page.filters = std::move(*filters);
  Result<std::vector<RowOrder>> order = read_order(split(options.order), table);
  if (!order) {
    // The commas may belong to the name of one column.
    if (auto single = read_order({options.order}, table)) order = std::move(single);
  }
  if (!order) return fail(order);
  page.order = std::move(*order);
  if (!options.columns.empty()) {
    page.layout.columns = split(options.columns);
    for (const std::string& column : page.layout.columns) {
      if (!has_column(table.layout, column)) return no_column(table.layout, column);
    }
    if (const std::string* twice = find_repeated_column(page.layout.columns))
      return bad("The column \"" + *twice + "\" is asked for twice.");
    page.layout.json_columns = table.layout.json_columns;
  }
  page.layout.selected = page.layout.columns;
  for (const RowOrder& each : page.order) select_too(page.layout, each.column);
  page.cursor_name = table.layout.table + (options.order.empty() ? "" : " by " + options.order);
  if (options.cursor.empty()) return page;
  Result<Row> last = read_cursor(options.cursor, page.cursor_name, page.order.size());
  if (!last) return fail(last);
  page.last = std::move(*last);
  return page;
}

Result<EmbeddedRows> find_embedded(const RowTable& table, const RowTable& other,
                                   std::string_view column) {
  const std::string& own_name = table.layout.table;
  const std::string& other_name = other.layout.table;
  std::vector<EmbeddedRows> found;
  const auto look = [&](const RowTable& from, const RowTable& to, bool is_list) {
    for (const ColumnDescription& each : from.description.columns) {
      const bool counts =
          each.references_table == to.layout.table && (column.empty() || column == each.name);
      if (!counts) continue;
      found.push_back({.name = other_name + (column.empty() ? "" : "." + each.name),
                       .layout = other.layout,
                       .own_column = is_list ? each.references_column : each.name,
                       .other_column = is_list ? each.name : each.references_column,
                       .is_list = is_list});
    }
  };
  look(table, other, false);
  if (own_name != other_name) look(other, table, true);
  if (found.size() == 1) return std::move(found.front());
  return bad(found.empty()
                 ? "No foreign key of a single column connects \"" + own_name + "\" and \"" +
                       other_name + "\"" + (column.empty() ? "." : " by that column.")
                 : "Several foreign keys connect \"" + own_name + "\" and \"" + other_name +
                       "\". Say which one counts: embed=" + other_name + ".COLUMN");
}

Result<void> embed(RowPage& page, EmbeddedRows embedded) {
  const auto has_name = [&](const EmbeddedRows& each) { return each.name == embedded.name; };
  if (has_column(page.layout, embedded.name) || std::ranges::any_of(page.embedded, has_name)) {
    return bad("The rows have a member \"" + embedded.name +
               "\" already. Name the column of the foreign key too: embed=" +
               embedded.layout.table + ".COLUMN");
  }
  select_too(page.layout, embedded.own_column);
  page.embedded.push_back(std::move(embedded));
  return {};
}

Query select_page(const RowPage& page, std::size_t max_embedded) {
  const SqlText rows = rows_of(page);
  const auto columns = [](const RowLayout& layout, const std::vector<std::string>& names) {
    std::string text;
    for (const std::string& name : names)
      text += (text.empty() ? "" : ", ") + column_of(layout, name);
    return text;
  };
  Query query{.sql = "SELECT " + columns(page.layout, page.layout.selected) + rows.sql,
              .parameters = {.positional = rows.values, .named = {}},
              .max_rows = page.limit};
  for (const EmbeddedRows& each : page.embedded) {
    // The database decides what is equal, and tells to which of the page's values it belongs.
    const std::string alias = quoted_name(each.layout.table + " page");
    const std::string own = alias + ".own";
    const std::string match = column_of(each.layout, each.other_column);
    std::vector<std::string> order;
    for (const std::size_t position : each.layout.order)
      order.push_back(each.layout.selected[position]);
    query.others.push_back({.sql = "SELECT " + columns(each.layout, each.layout.columns) + ", " +
                                   own + " FROM (SELECT DISTINCT own FROM (SELECT " +
                                   column_of(page.layout, each.own_column) + " AS own" + rows.sql +
                                   ") AS rows) AS " + alias + " JOIN " +
                                   quoted_name(each.layout.table) + " ON " +
                                   (each.is_list ? own + " = " + match : match + " = " + own) +
                                   " ORDER BY " + columns(each.layout, order),
                            .parameters = {.positional = rows.values, .named = {}},
                            .max_rows = max_embedded});
  }
  if (page.counts) {
    SqlText all = filtered_rows(page);
    query.others.push_back({.sql = "SELECT count(*)" + all.sql,
                            .parameters = {.positional = std::move(all.values), .named = {}}});
  }
  return query;
}

}  // namespace quorate
