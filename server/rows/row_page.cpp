#include "server/rows/row_page.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "server/json/rows_json.hpp"
#include "server/rows/page_ranges.hpp"
#include "server/rows/row_cursor.hpp"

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
      if (column.empty()) return fail(unknown_column(layout, text.substr(0, text.find('.'))));
      condition.remove_prefix(column.size() + 1);
    }
    if (!layout.has_column(column)) return fail(unknown_column(layout, column));
    const ColumnDescription* const known = table.description.find_column(column);
    const std::string_view type = known == nullptr ? std::string_view("INTEGER") : known->type;
    Result<RowFilter> filter = read_condition(column, type, condition, layout.dialect);
    if (!filter) return fail(filter);
    filters.push_back(std::move(*filter));
  }
  return filters;
}

void select_too(RowLayout& layout, const std::string& column) {
  if (std::ranges::find(layout.selected, column) == layout.selected.end())
    layout.selected.push_back(column);
}

Query query_of(SqlText text, std::size_t max_rows) {
  return {.sql = std::move(text.sql),
          .parameters = {.positional = std::move(text.values), .named = {}},
          .max_rows = max_rows};
}

}  // namespace

Result<RowPage> choose_page(const RowOptions& options, const RowTable& table) {
  RowPage page{.layout = table.layout, .limit = options.limit, .counts = options.counts};
  Result<std::vector<RowFilter>> filters = read_filters(options, table);
  if (!filters) return fail(filters);
  page.filters = std::move(*filters);
  Result<std::vector<RowOrder>> order =
      read_row_order(options.order, table.description, table.layout);
  if (!order) return fail(order);
  page.order = std::move(*order);
  if (!options.columns.empty()) {
    page.layout.columns = split(options.columns);
    for (const std::string& column : page.layout.columns) {
      if (!table.layout.has_column(column)) return fail(unknown_column(table.layout, column));
    }
    if (const std::string* twice = find_repeated_column(page.layout.columns))
      return bad("The column \"" + *twice + "\" is asked for twice.");
    page.layout.json_columns = table.layout.json_columns;
  }
  page.layout.selected = page.layout.columns;
  for (const RowOrder& each : page.order) select_too(page.layout, each.column);
  page.cursor_name = table.layout.table + (options.order.empty() ? "" : " by " + options.order);
  page.cursor_name += database_suffix(" in ", table.database);
  if (options.cursor.empty()) return page;
  Result<Row> last = read_cursor(options.cursor, page.cursor_name, page.order.size());
  if (!last) return fail(last);
  page.last = std::move(*last);
  return page;
}

Result<void> embed(RowPage& page, EmbeddedRows embedded) {
  const auto has_name = [&](const EmbeddedRows& each) { return each.name == embedded.name; };
  if (page.layout.has_column(embedded.name) || std::ranges::any_of(page.embedded, has_name)) {
    return bad("The rows have a member \"" + embedded.name +
               "\" already. Name the column of the foreign key too: embed=" +
               embedded.layout.table + ".COLUMN");
  }
  select_too(page.layout, embedded.own_column);
  page.embedded.push_back(std::move(embedded));
  return {};
}

Query select_page(const RowPage& page, std::size_t max_embedded) {
  PageSql longer = write_page_sql(page, page.limit + 1);
  Query query = query_of(std::move(longer.with.add(longer.rows)), page.limit);
  if (page.embedded.empty() && !page.counts) return query;
  PageSql exact = write_page_sql(page, page.limit);
  for (const EmbeddedRows& each : page.embedded) {
    SqlText text = exact.with;
    text.add(select_embedded(each, exact.rows, page_column(page, each.own_column)));
    query.others.push_back(query_of(std::move(text), max_embedded));
  }
  if (page.counts)
    query.others.push_back(query_of(exact.with.add("SELECT count(*) FROM " + exact.all), 1));
  return query;
}

}  // namespace quorate
